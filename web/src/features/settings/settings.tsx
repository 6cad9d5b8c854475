// The settings of the user: a chunk of its own.

import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText } from "../../state/error-text.ts";
import { densities, density, theme, themes } from "../../state/preferences.ts";
import { shownName } from "../../state/user-names.ts";
import { Choice } from "../../ui/choice.tsx";
import { closeDialog, Dialog } from "../../ui/dialog.tsx";
import { Form, type Values } from "../../ui/form.tsx";
import { PictureField } from "../../ui/picture-field.tsx";
import { Section } from "../../ui/section.tsx";
import { NotificationSettings } from "../notifications/settings.tsx";
import { OwnData } from "./export.tsx";
import { ProviderLink } from "./provider-link.tsx";
import { Sessions } from "./sessions.tsx";
import { Shortcuts } from "./shortcuts.tsx";

export function Settings({ chat }: { chat: Chat }) {
  const me = chat.store.me.value;
  const passwords = useSignal(0); // a new one ends the other sessions
  if (!me) return null;
  const out = (): void => {
    closeDialog();
    void chat.logout().catch((e: unknown) => chat.report(errorText(e)));
  };
  return (
    <Dialog title={words.settings}>
      <Section title={words.profile}>
        <PictureField id={me.id} name={shownName(me)} picture={me.avatar} change={async (p) => chat.store.setMe(await api.setAvatar(p))} />
        <Profile chat={chat} name={me.display_name} />
      </Section>
      <Section title={words.notifications}>
        <NotificationSettings chat={chat} />
      </Section>
      <Section title={words.appearance}>
        <Choice label={words.theme} name="theme" values={themes} names={words.themes} chosen={theme.value} choose={(v) => (theme.value = v)} />
        <Choice label={words.density} name="density" values={densities} names={words.densities} chosen={density.value} choose={(v) => (density.value = v)} />
      </Section>
      <Section title={words.formatting}>
        <p class="formatting">
          {words.formattingText.split(/ {3}|\n/).map((example) => (
            <bdi key={example}>{example}</bdi>
          ))}
        </p>
      </Section>
      <Shortcuts />
      <Section title={words.password}>
        <Password username={me.username} changed={() => passwords.value++} />
      </Section>
      <ProviderLink username={me.username} unlinked={() => passwords.value++} />
      <Section title={words.signedIn}>
        <Sessions key={passwords.value} />
      </Section>
      <OwnData username={me.username} report={chat.report} />
      <div class="section choices">
        <button type="button" onClick={out}>
          {words.signOut}
        </button>
      </div>
    </Dialog>
  );
}

/** A form that stays, and says when it is done. */
export function Saved({ children }: { children: (done: () => void) => ComponentChildren }) {
  const said = useSignal("");
  const done = (): void => void (said.value = words.saved);
  return (
    <div onInput={() => (said.value = "")}>
      {children(done)}
      <p class="saved" role="status">
        {said.value}
      </p>
    </div>
  );
}

function Profile({ chat, name }: { chat: Chat; name: string }) {
  const fields = [{ name: "display_name", label: words.nameShown, autocomplete: "name", value: name }];
  const save = async (v: Values): Promise<void> => {
    const user = await api.updateMe({ display_name: v["display_name"]!.trim() });
    chat.store.setMe(user);
  };
  return <Saved>{(done) => <Form fields={fields} submit={words.save} then={(v) => save(v).then(done)} focus={false} />}</Saved>;
}

function Password({ username, changed }: { username: string; changed: () => void }) {
  const round = useSignal(0); // a form that is done begins anew, empty
  const fields = [
    { name: "current_password", label: words.currentPassword, type: "password" as const, autocomplete: "current-password", required: true },
    { name: "password", label: words.newPassword, type: "password" as const, autocomplete: "new-password", required: true, hint: words.passwordHint },
  ];
  const save = async (v: Values): Promise<void> => {
    await api.updateMe({ current_password: v["current_password"]!, password: v["password"]! });
    round.value++;
    changed();
  };
  return (
    <Saved>
      {(done) => (
        <>
          {/* Password managers want to know whose it is. */}
          <input hidden type="text" autocomplete="username" value={username} readOnly />
          <Form key={round.value} fields={fields} submit={words.changePassword} then={(v) => save(v).then(done)} focus={false} />
        </>
      )}
    </Saved>
  );
}
