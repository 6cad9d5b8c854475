import { ServerError, type AccountList, type Ban, type BanList, type User, type UserList } from "@klatch/client";
import { useMemo } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { shownName } from "../../state/user-names.ts";
import { pastTime } from "../../text/brief-time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import type { Field } from "../../ui/form.tsx";
import { ask, change, confirmed, get, type Action } from "./actions.tsx";
import { day, durations } from "./format.ts";
import { Tile } from "./glyph.tsx";
import { Heading, List, pageOf, type Page, type Row } from "./list.tsx";

type Named = Ban & { account: User | undefined };

export function Bans() {
  const load = useMemo(loader, []);
  return (
    <>
      <Heading title={words.sections.bans} text={words.bansText} add={{ label: words.banNetwork, run: banNetwork }} />
      <List load={load} row={row} search={words.searchBans} empty={words.noBans} />
    </>
  );
}

/** The server sends all bans at once, without names. Names are loaded for one page at a time. */
function loader(): (search: string, after: string) => Promise<Page<Named>> {
  let bans: Ban[] = [];
  return async (search, after) => {
    const all = after ? bans : await find(search);
    const { items, next } = pageOf((bans = all), after);
    const ids = items.flatMap((b) => b.user ?? []).join();
    const users = ids ? (await get<UserList>("/users", { ids })).items : [];
    return { items: items.map((b) => ({ ...b, account: users.find((u) => u.id === b.user) })), next };
  };
}

/** Returns the bans whose account, network or reason matches, newest first. */
async function find(search: string): Promise<Ban[]> {
  const [{ items }, named] = await Promise.all([get<BanList>("/admin/bans"), search ? get<AccountList>("/admin/users", { search, limit: "200" }) : null]);
  const ids = new Set<string | undefined>(named?.items.map((a) => a.id));
  const found = items.filter((b) => ids.has(b.user) || `${b.network ?? ""} ${b.reason}`.toLowerCase().includes(search.toLowerCase()));
  return found.sort((a, b) => (a.created_at < b.created_at ? 1 : -1));
}

function row({ account: a, ...b }: Named): Row {
  const title = b.network ?? (a ? shownName(a) : words.deleted);
  return {
    key: b.network ?? b.user!,
    sign: a ? <Avatar id={a.id} name={title} picture={a.avatar} /> : <Tile name="bans" />,
    title,
    tags: [!b.until && [words.permanent]],
    details: [a && `@${a.username}`, b.reason, words.created(pastTime(b.created_at)), b.until && words.expires(pastTime(b.until))],
    buttons: [liftBan(b.network ? { network: b.network } : { user: b.user! }, title)],
  };
}

export function liftBan(of: Record<string, string>, name: string): Action {
  return { ...confirmed(words.unban, words.unbanAsk(name), words.unbanText, () => change("DELETE", `/admin/bans?${new URLSearchParams(of)}`)), danger: false };
}

export const banUser = (u: User): void => askBan(words.banAsk(shownName(u)), [], { user: u.id }, u.role === "admin" ? words.invitationsEnd : "");

const banNetwork = (): void => askBan(words.banNetwork, [{ name: "network", label: words.network, hint: words.networkHint, required: true }], {});

function askBan(title: string, fields: Field[], known: object, text = ""): void {
  ask({
    title,
    text,
    fields: [
      ...fields,
      { name: "reason", label: words.reason, hint: words.reasonHint },
      { name: "seconds", label: words.duration, options: [["", words.permanent], ...durations(3600, day, 7 * day, 30 * day)] },
    ],
    submit: words.ban,
    then: ({ seconds, network, reason }) =>
      change("POST", "/admin/bans", { ...known, network: network?.trim(), reason, until: seconds ? new Date(Date.now() + Number(seconds) * 1000) : undefined }).catch(explain),
  });
}

function explain(e: unknown): never {
  throw e instanceof ServerError && e.fields.some((f) => f.code === "own") ? new Error(words.ownNetwork) : e;
}
