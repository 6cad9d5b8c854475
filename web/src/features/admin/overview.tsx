// The first page of the area: who is here, and where they talk.

import type { Account, AdminRoom } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { roomName } from "../../state/room-text.ts";
import { pastTime } from "../../text/brief-time.ts";
import { get, revision } from "./actions.tsx";
import { day, number } from "./format.ts";
import { Tile } from "./glyph.tsx";
import { Heading, RowView, type Row } from "./list.tsx";
import { showMembers } from "./members.tsx";
import { accountRow } from "./people.tsx";
import { Problems } from "./problems.tsx";

const maxPages = 5; // of 200; a larger server shows lower bounds
const listed = 5;

interface Sample<T> {
  items: T[];
  more: boolean;
}

async function sample<T>(path: string, filter: Record<string, string> = {}, enough = Infinity): Promise<Sample<T>> {
  const items: T[] = [];
  let after: string | null = "";
  for (let i = 0; i < maxPages && after !== null && items.length < enough; i++) {
    const page: { items: T[]; next: string | null } = await get(path, { ...filter, limit: String(Math.min(enough, 200)), after });
    items.push(...page.items);
    after = page.next;
  }
  return { items, more: after !== null };
}

const isRecent = (at = ""): boolean => Date.now() - Date.parse(at) < 7 * day * 1000;

export function Overview() {
  const loaded = useSignal<[Sample<Account>, Sample<AdminRoom>] | null>(null);
  const error = useSignal("");
  useEffect(() => {
    Promise.all([sample<Account>("/admin/users"), sample<AdminRoom>("/admin/rooms", { kind: "named" })]).then(
      (both) => (loaded.value = both),
      (e: unknown) => (error.value = sentence(errorText(e))),
    );
  }, []);
  return (
    <>
      <Heading title={words.sections.overview} />
      <Problems />
      {loaded.value ? <Figures accounts={loaded.value[0]} rooms={loaded.value[1]} /> : <p class="soft" role="status">{error.value || common.loading}</p>}
    </>
  );
}

function Figures({ accounts, rooms }: { accounts: Sample<Account>; rooms: Sample<AdminRoom> }) {
  const people = accounts.items.filter((a) => !a.bot && !a.deleted && !a.disabled).sort((a, b) => b.created_at.localeCompare(a.created_at));
  const active = rooms.items.filter((r) => isRecent(r.last?.at)).sort((a, b) => b.last!.at.localeCompare(a.last!.at));
  const figures = [
    [words.sections.people, people.length, accounts.more],
    [words.newThisWeek, people.filter((a) => isRecent(a.created_at)).length, accounts.more],
    [words.activeThisWeek, active.length, rooms.more],
  ] as const;
  return (
    <div class="overview" data-testid="overview">
      <div class="panels">
        {figures.map(([title, count, more]) => (
          <section key={title} class="panel">
            <h2>{title}</h2>
            <p class="figure">{number(count)}{more && "+"}</p>
          </section>
        ))}
      </div>
      <Ownerless />
      <Rows title={words.recentActivity} rows={active.slice(0, listed).map(roomRow)} />
      {!accounts.more && <Rows title={words.newestPeople} rows={people.slice(0, listed).map(accountRow)} />}
    </div>
  );
}

/** The first rooms that need an owner. The list of rooms has a filter for all of them. */
function Ownerless() {
  const chat = useChat();
  const rooms = useSignal<AdminRoom[]>([]);
  useEffect(() => {
    let current = true;
    sample<AdminRoom>("/admin/rooms", { kind: "ownerless" }, listed).then(
      ({ items }) => current && (rooms.value = items),
      () => undefined, // the overview works without this list
    );
    return () => void (current = false);
  }, [revision.value]);
  return <Rows title={words.ownerless} rows={rooms.value.map((r) => ({ ...roomRow(r), buttons: [{ label: common.members, run: () => showMembers(chat, r) }] }))} />;
}

function roomRow(r: AdminRoom): Row {
  return { key: r.id, sign: <Tile name={r.private ? "private" : "rooms"} />, title: roomName(r), details: [common.people(r.members), r.last ? words.lastMessage(pastTime(r.last.at)) : ""] };
}

function Rows({ title, rows }: { title: string; rows: Row[] }) {
  if (rows.length === 0) return null;
  return (
    <section>
      <Heading title={title} level="h2" />
      <ul class="admin-list">{rows.map((r) => <RowView {...r} key={r.key} />)}</ul>
    </section>
  );
}
