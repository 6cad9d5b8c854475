import type { Account, AccountChange, AccountList, BanList, PasswordLink, SessionList } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/lazy-words.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { passwordLink } from "../../state/route.ts";
import { shownName } from "../../state/user-names.ts";
import { briefTime, pastTime } from "../../text/time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { banAndDelete } from "../moderation/open-dialog.tsx";
import { agentOf } from "../settings/user-agent.ts";
import { change, confirmed, edit, get, reveal, revision, show, type Action } from "./actions.tsx";
import { banUser, liftBan } from "./bans.tsx";
import { Tile } from "./glyph.tsx";
import { invite } from "./invitations.tsx";
import { Heading, List, pageOf, type Row } from "./list.tsx";

export const loadAccounts = (kind: string) => (search: string, after: string) => get<AccountList>("/admin/users", { kind, search, after });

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
      <Heading title={words.sections.people} add={invite()} />
      <List load={loadAccounts(kind.value)} watch={kind.value} search={words.searchPeople} empty={words.noMatches} row={(a) => personRow(chat, a, banned.value.has(a.id))}>
        <select name="kind" aria-label={words.filter} onChange={(e) => (kind.value = e.currentTarget.value)}>
          <option value="">{words.everyone}</option>
          <option value="admin">{words.administrators}</option>
          <option value="disabled">{words.disabled}</option>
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
    tags: [a.role === "admin" && [words.administrator], a.disabled && !a.deleted && [words.disabled, "bad"]],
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
    sessions(a),
    other && switchAccount(a),
    other && (banned ? liftBan({ user: a.id }, row.title) : { label: words.ban, danger: true, run: () => banUser(a) }),
    other && { label: common.banAndDelete, danger: true, run: () => banAndDelete(a, () => revision.value++) },
    other && deleteAccount(a),
  ];
  return { ...row, menu };
}

const update = (a: Account, c: AccountChange) => change("PATCH", `/admin/users/${a.id}`, c);

function askRole(a: Account): void {
  edit({
    title: shownName(a),
    text: a.role === "admin" ? words.demoteText : "",
    fields: [{ name: "role", label: words.role, value: a.role, options: [["user", words.member], ["admin", words.administrator]], hint: words.roleHint }],
    then: (v) => update(a, { role: v["role"] as Account["role"] }),
  });
}

async function resetPassword(a: Account): Promise<void> {
  const { token, expires_at } = await change<PasswordLink>("POST", `/admin/users/${a.id}/password-link`);
  reveal(words.passwordLinkFor(shownName(a)), words.link, passwordLink(token), words.expires(briefTime(expires_at)));
}

const withInvitations = (a: Account, text: string): string => (a.role === "admin" ? `${text} ${words.invitationsEnd}` : text);

export function switchAccount(a: Account): Action {
  if (a.disabled) return { label: words.enable, run: () => update(a, { disabled: false }) };
  return confirmed(words.disable, words.disableAsk(shownName(a)), withInvitations(a, words.disableText), () => update(a, { disabled: true }));
}

export const deleteAccount = (a: Account): Action =>
  confirmed(words.deleteAccount, words.deleteAsk(shownName(a)), withInvitations(a, words.deleteAccountText), () => change("DELETE", `/admin/users/${a.id}`));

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
