// Tells the server's moderators that a person is a newcomer, and lets them end that.

import type { NewcomerList } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText } from "../../state/error-text.ts";
import { closeDialog } from "../../ui/dialog.tsx";
import { adminHref } from "../admin/link.tsx";

export function NewcomerNote({ chat, id }: { chat: Chat; id: string }) {
  const state = useSignal<"member" | "new" | "trusted">("member");
  useEffect(() => {
    api.request<NewcomerList>("GET", `/admin/newcomers?user=${id}`).then(
      ({ items }) => items.some((n) => n.user.id === id) && (state.value = "new"),
      () => undefined, // offline, or an older node: the profile is complete without it
    );
  }, []);
  const trust = async (): Promise<void> => {
    await api.request("POST", "/admin/newcomers/trust", { users: [id] });
    state.value = "trusted";
  };
  if (state.value === "member") return null;
  return (
    <div class="profile-newcomer" data-testid="newcomer">
      <span role="status">{state.value === "new" ? words.newcomer.isNew : words.newcomer.trusted}</span>
      <a href={adminHref("newcomers")} onClick={closeDialog}>{words.newcomer.showAll}</a>
      {state.value === "new" && <button type="button" onClick={() => void trust().catch((e: unknown) => chat.report(errorText(e)))}>{words.newcomer.trust}</button>}
    </div>
  );
}
