// The settings of the user: a chunk of its own.

import { useSignal } from "@preact/signals";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText } from "../../state/error-text.ts";
import { guard } from "../../state/guard.ts";
import { mayOnServer } from "../../state/rights.ts";
import { route } from "../../state/route.ts";
import { closeDialog } from "../../ui/dialog.tsx";
import { Form, type Values } from "../../ui/form.tsx";
import { PagedDialog } from "../../ui/paged-dialog.tsx";
import { Section } from "../../ui/section.tsx";
import { addStyles } from "../../ui/styles.ts";
import { withProof } from "../auth/proof.tsx";
import { askToSignOut } from "../auth/sign-out.tsx";
import { NotificationSettings } from "../notifications/settings.tsx";
import { NotificationStatus } from "../notifications/status.tsx";
import { PauseControl } from "../people/pause.tsx";
import { DeleteAccount, Email, may, useOwnAccount, Username } from "./account.tsx";
import { Appearance } from "./appearance.tsx";
import { OwnData } from "./export.tsx";
import { Factors } from "./factors.tsx";
import { OwnInvitations } from "./invitations.tsx";
import { ProfileSettings } from "./profile.tsx";
import { ProviderLink } from "./provider-link.tsx";
import { Sessions } from "./sessions.tsx";
import { Shortcuts } from "./shortcuts.tsx";
import css from "./account.css?inline";

addStyles(css);

export { FactorsDialog } from "./factors.tsx"; // it needs this chunk's styles

export function Settings({ chat }: { chat: Chat }) {
  if (!chat.store.me.value) return null;
  return (
    <PagedDialog
      title={words.settings}
      start={route.peek().kind === "link" ? words.account : undefined}
      pages={[
        [words.profile, <ProfileSettings chat={chat} />],
        [words.notifications, <Notifications chat={chat} />],
        [words.appearance, <Appearance />],
        [words.account, <Account chat={chat} />],
        mayOnServer("invite") && !mayOnServer("administer") && [words.ownInvitations.title, <OwnInvitations />],
        [words.help, <Help />],
      ]}
    />
  );
}

function Notifications({ chat }: { chat: Chat }) {
  return (
    <NotificationStatus chat={chat}>
      <Section title={words.notifications}>
        <PauseControl chat={chat} />
        <NotificationSettings chat={chat} />
      </Section>
    </NotificationStatus>
  );
}

function Help() {
  return (
    <>
      <Section title={words.formatting}>
        <p class="formatting">
          {words.formattingText.split(/ {3}|\n/).map((example) => (
            <bdi key={example}>{example}</bdi>
          ))}
        </p>
      </Section>
      <Shortcuts />
    </>
  );
}

function Account({ chat }: { chat: Chat }) {
  const username = chat.store.me.value?.username ?? "";
  const passwords = useSignal(0); // a new one ends the other sessions
  const own = useOwnAccount();
  const out = (): void => {
    if (chat.hasUnsent) return askToSignOut(chat);
    closeDialog();
    void chat.logout().catch((e: unknown) => chat.report(errorText(e)));
  };
  return (
    <>
      {may(own.account, "rename") && <Username username={username} />}
      <Email {...own} />
      <Section title={words.password}>
        <Password username={username} changed={() => passwords.value++} />
      </Section>
      <Factors renewed={() => passwords.value++} />
      <ProviderLink username={username} />
      <Section title={words.signedIn}>
        <Sessions key={passwords.value} />
      </Section>
      <OwnData username={username} report={chat.report} />
      {may(own.account, "delete_account") && <DeleteAccount username={username} withMessages={may(own.account, "delete_messages")} />}
      <div class="section choices">
        <button type="button" onClick={(e) => guard.leave(e.currentTarget.closest("dialog"), out)}>
          {words.signOut}
        </button>
      </div>
    </>
  );
}

function Password({ username, changed }: { username: string; changed: () => void }) {
  const fields = [
    { name: "current_password", label: words.currentPassword, type: "password" as const, autocomplete: "current-password", required: true },
    { name: "password", label: words.newPassword, type: "password" as const, autocomplete: "new-password", required: true, hint: words.passwordHint },
  ];
  const save = async (v: Values): Promise<void> => {
    await withProof(() => api.updateMe({ current_password: v["current_password"]!, password: v["password"]! }));
    changed();
  };
  return (
    <>
      {/* Password managers want to know whose it is. */}
      <input hidden type="text" autocomplete="username" value={username} readOnly />
      <Form fields={fields} submit={words.changePassword} then={save} stays />
    </>
  );
}
