import type { Account, AccountChange, AccountList, BanList, PasswordLink, SessionList } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect, useId, useRef } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/dialog-words.ts";
import type { Chat } from "../../state/chat.ts";
import { community } from "../../state/community.ts";
import { useChat } from "../../state/context.ts";
import { passwordLink } from "../../state/links.ts";
import { isAppMode } from "../../state/rights.ts";
import { shownName } from "../../state/user-names.ts";
import { briefTime, pastTime } from "../../text/brief-time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { closeDialog } from "../../ui/dialog.tsx";
import { toast } from "../../ui/toast.tsx";
import { useUnsaved } from "../../ui/unsaved.tsx";
import { banAndDelete } from "../moderation/open-dialog.tsx";
import { downloadExport } from "../settings/export.tsx";
import { agentOf } from "../settings/user-agent.ts";
import { attempt, change, confirmed, edit, get, reveal, revision, show, type Action } from "./actions.tsx";
import { banUser } from "./ban-dialog.ts";
import { liftBan } from "./bans.tsx";
import { askEmail, mailPasswordLink } from "./email.ts";
import { Tile } from "./glyph.tsx";
import { holdPerson } from "./holds.tsx";
import { invite } from "./invitations.tsx";
import { Heading, List, pageOf, type Row } from "./list.tsx";
import { askRecovery } from "./recovery.tsx";
import { transcript } from "./transcript.ts";
import { resetFactors } from "./two-factor.ts";

export const loadAccounts = (kind: string) => (search: string, after: string) => get<AccountList>("/admin/users", { kind, search, after, sorted: "true" });

export function People() {
  const chat = useChat();
  const kind = useSignal("");
  const banned = useSignal(new Set<string | undefined>());
  useEffect(() => {
    get<BanList>("/admin/bans").then(
      ({ items }) => (banned.value = new Set(items.map((b) => b.user))),
      () => undefined, // the list reports that the server is unreachable
    );
  }, [revision.value]);
  return (
    <>
      <Heading title={words.sections.people} add={invite(chat)} />
      <List load={loadAccounts(kind.value)} watch={kind.value} search={words.searchPeople} empty={words.noMatches} row={(a) => personRow(chat, a, banned.value.has(a.id))}>
        <select name="kind" aria-label={words.filter} onChange={(e) => (kind.value = e.currentTarget.value)}>
          <option value="">{words.everyone}</option>
          <option value="admin">{words.administrators}</option>
          {!isAppMode() && <option value="moderator">{words.serverModerators}</option>}
          <option value="guest">{words.guests}</option>
          <option value="disabled">{words.disabled}</option>
          <option value="suspended">{words.suspended}</option>
          <option value="no-factor">{words.withoutFactor}</option>
        </select>
      </List>
    </>
  );
}

/** The part of a row that people and bots have in common. */
export function accountRow(a: Account): Required<Pick<Row, "key" | "sign" | "title" | "tags" | "details">> {
  const title = a.deleted ? words.deleted : shownName(a);
  return {
    key: a.id,
    sign: <Avatar id={a.id} name={title} picture={a.avatar} />,
    title,
    tags: [a.role === "admin" && [words.administrator], a.role === "moderator" && [common.roles.moderator], a.role === "guest" && [common.guest], a.disabled && !a.deleted && [a.suspended ? words.suspended : words.disabled, "bad"]],
    details: [!a.deleted && `@${a.username}`, words.created(pastTime(a.created_at)), a.last_sign_in_at && words.lastSignIn(pastTime(a.last_sign_in_at))],
  };
}

function personRow(chat: Chat, a: Account, banned: boolean): Row {
  const row = accountRow(a);
  row.tags.push(a.bot && [common.bot], banned && [words.banned, "bad"]);
  if (a.deleted) return row;
  const other = a.id !== chat.store.myId;
  const menu: Row["menu"] = [
    { label: words.changeRole, run: () => askRole(a) },
    !a.bot && !a.disabled && { label: words.passwordLink, run: () => resetPassword(a) },
    !a.bot && !a.disabled && Boolean(community.value.email) && { label: words.mailPasswordLink, run: () => mailPasswordLink(a) },
    !a.bot && { label: common.emailAddress, run: () => askEmail(a) },
    sessions(a),
    { label: words.downloadData, run: () => download(a) },
    transcript(chat, { person: a }),
    other && holdPerson(chat, a),
    other && !a.bot && resetFactors(a),
    other && !a.bot && { label: words.recover, danger: true, run: () => askRecovery(a) },
    other && switchAccount(a),
    other && (banned ? liftBan({ user: a.id }, row.title) : { label: words.ban, danger: true, run: () => banUser(a) }),
    other && { label: common.banAndDelete, danger: true, run: () => banAndDelete(a, () => revision.value++) },
    other && deleteAccount(a),
  ];
  return { ...row, menu };
}

const update = (a: Account, c: AccountChange) => change("PATCH", `/admin/users/${a.id}`, c);

function askRole(a: Account): void {
  const roles = [["user", words.member], ["moderator", common.roles.moderator], ["admin", words.administrator], ["guest", common.guest]] as const;
  const options = roles.filter(([role]) => role !== "moderator" || !isAppMode() || a.role === role);
  const hints = [!isAppMode() && words.moderatorHint, words.roleHint, words.guestHint];
  edit({
    title: shownName(a),
    text: a.role === "admin" ? words.demoteText : "",
    fields: [{ name: "role", label: words.role, value: a.role, options, hint: hints.filter(Boolean).join(" ") }],
    then: (v) => update(a, { role: v["role"] as Account["role"] }),
  });
}

async function resetPassword(a: Account): Promise<void> {
  const { token, expires_at } = await change<PasswordLink>("POST", `/admin/users/${a.id}/password-link`);
  reveal(words.passwordLinkFor(shownName(a)), words.link, passwordLink(token), words.expires(briefTime(expires_at)));
}

const withInvitations = (a: Account, text: string): string => (a.role === "admin" ? `${text} ${words.invitationsEnd}` : text);

export function switchAccount(a: Account): Action {
  if (a.disabled && !a.suspended) return { label: words.enable, run: () => update(a, { disabled: false }) };
  return confirmed(words.disable, words.disableAsk(shownName(a)), withInvitations(a, words.disableText), () => update(a, { disabled: true }));
}

async function download(a: Account): Promise<void> {
  toast(common.exportPreparing);
  await downloadExport(`/admin/users/${a.id}/export`, a.username);
}

export const deleteAccount = (a: Account): Action => ({ label: words.deleteAccount, danger: true, run: () => show(words.deleteAsk(shownName(a)), <DeleteAccount account={a} />) });

function DeleteAccount({ account: a }: { account: Account }) {
  const id = useId();
  const messages = useRef<HTMLInputElement>(null);
  useUnsaved(messages, () => messages.current!.checked);
  const agree = (): void => {
    closeDialog();
    attempt(() => change("DELETE", `/admin/users/${a.id}${messages.current!.checked ? "?delete_messages=true" : ""}`));
  };
  return (
    <>
      <p>{withInvitations(a, words.deleteAccountText)}</p>
      <div class="field check">
        <input id={id} type="checkbox" name="delete_messages" aria-describedby={`${id}-hint`} ref={messages} />
        <label for={id}>{words.deleteMessagesToo}</label>
        <span class="hint" id={`${id}-hint`}>{words.deleteMessagesHint}</span>
      </div>
      <p class="soft" data-testid="what-stays">{common.whatStays}</p>
      <div class="choices">
        <button type="button" onClick={closeDialog}>{common.cancel}</button>
        <button type="button" class="danger" onClick={agree}>{words.deleteAccount}</button>
      </div>
    </>
  );
}

/** Lists a person's devices, or a bot's tokens. */
export function sessions(a: Account): Action {
  const path = `/admin/users/${a.id}/sessions`;
  const label = a.bot ? words.tokens : words.devices;
  const load = async (_: string, after: string) => pageOf((await get<SessionList>(path)).items, after);
  const row = (s: SessionList["items"][number]): Row => {
    const title = a.bot ? s.agent || words.token : common.agent(agentOf(s.agent));
    const end = confirmed(a.bot ? words.revoke : common.signOut, words.revokeAsk(title), words.revokeSessionText, () => change("DELETE", `${path}/${s.id}`).finally(run));
    return { key: s.id, sign: <Tile name={a.bot ? "key" : "device"} />, title, details: [words.created(pastTime(s.at)), words.expires(pastTime(s.expires_at))], buttons: [!s.current && end] };
  };
  const run = (): void => show(`${label} · ${shownName(a)}`, <List load={load} row={row} empty={a.bot ? words.noTokens : words.noDevices} />);
  return { label, run };
}
