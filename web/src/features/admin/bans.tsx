import type { Ban, BanList, User, UserList } from "@klatch/client";
import { useMemo } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { mayOnServer } from "../../state/rights.ts";
import { shownName } from "../../state/user-names.ts";
import { pastTime } from "../../text/brief-time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { mayBan } from "../moderation/may-ban.ts";
import { change, confirmed, get, type Action } from "./actions.tsx";
import { banNetwork } from "./ban-dialog.ts";
import { Tile } from "./glyph.tsx";
import { Heading, List, pageOf, type Page, type Row } from "./list.tsx";

type Named = Ban & { account: User | undefined };

export function Bans() {
  const load = useMemo(loader, []);
  const admin = mayOnServer("administer");
  return (
    <>
      {admin ? <Heading title={words.sections.bans} text={words.bansText} add={{ label: words.banNetwork, run: banNetwork }} /> : <Heading title={words.sections.bans} text={words.bansOfPeopleText} />}
      <List load={load} watch={String(admin)} row={row} search={words.searchBans} empty={admin ? words.noBans : words.noBansOfPeople} />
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
  const people = mayOnServer("administer") ? "/admin/users" : "/users"; // only the first has disabled accounts
  const [{ items }, named] = await Promise.all([get<BanList>("/admin/bans"), search ? get<UserList>(people, { search, limit: "200" }) : null]);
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
    buttons: [(!a || mayBan(a)) && liftBan(b.network ? { network: b.network } : { user: b.user! }, title)],
  };
}

export function liftBan(of: Record<string, string>, name: string): Action {
  return { ...confirmed(words.unban, words.unbanAsk(name), words.unbanText, () => change("DELETE", `/admin/bans?${new URLSearchParams(of)}`)), danger: false };
}
