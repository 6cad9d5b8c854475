import type { CommunitySettings } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/lazy-words.ts";
import { loadCommunity } from "../../state/community-loader.ts";
import { community, communityName } from "../../state/community.ts";
import { Form, type Field, type Values } from "../../ui/form.tsx";
import { PictureField } from "../../ui/picture-field.tsx";
import { toast } from "../../ui/toast.tsx";
import { attempt, change, get } from "./actions.tsx";
import { Heading } from "./list.tsx";

export const nameField = (value = ""): Field => ({ name: "name", label: words.communityName, value });

export async function saveCommunity(values: Values): Promise<void> {
  await change("PATCH", "/admin/community", { ...values, name: values["name"]!.trim() });
  await loadCommunity();
}

export function LogoField() {
  const set = async (image: Blob | null): Promise<void> => {
    await change(image ? "PUT" : "DELETE", "/admin/community/logo", image ?? undefined);
    await loadCommunity();
  };
  return (
    <fieldset class="logo-field">
      <legend>{words.logo}</legend>
      <PictureField id="community" name={communityName()} picture={community.value.logo} change={set} labels={[words.uploadLogo, words.removeLogo]} />
    </fieldset>
  );
}

export function Settings() {
  const loaded = useSignal<CommunitySettings | null>(null);
  useEffect(() => attempt(async () => (loaded.value = await get("/admin/community"))), []);
  return (
    <>
      <Heading title={words.sections.settings} />
      <div class="panel admin-settings">
        <LogoField />
        {loaded.value && <Form fields={fieldsOf(loaded.value)} submit={common.save} then={(v) => saveCommunity(v).then(() => toast(common.saved))} focus={false} />}
      </div>
    </>
  );
}

function fieldsOf(s: CommunitySettings): Field[] {
  return [
    nameField(s.name),
    { name: "contact", label: words.contact, hint: words.contactHint, value: s.contact ?? "" },
    { name: "create_rooms", label: words.whoCreatesRooms, value: s.create_rooms, options: [["everyone", words.everyone], ["admins", words.administrators]] },
    { name: "mention_everyone", label: words.whoMentionsEveryone, value: s.mention_everyone, options: [["everyone", words.everyone], ["moderators", words.moderators]] },
  ];
}
