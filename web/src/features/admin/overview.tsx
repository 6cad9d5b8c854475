// The first page of the area: who is here, and where they talk.

import type { AdminRoom, Overview as Counted } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { roomName } from "../../state/room-text.ts";
import { pastTime } from "../../text/brief-time.ts";
import { get, revision } from "./actions.tsx";
import { DailyCharts } from "./daily-chart.tsx";
import { number } from "./format.ts";
import { Tile } from "./glyph.tsx";
import { Heading, RowView, type Row } from "./list.tsx";
import { showMembers } from "./members.tsx";
import { accountRow } from "./people.tsx";
import { Problems } from "./problems.tsx";

const listed = 5;
const maxPages = 5; // a page of ownerless rooms may be empty although there are more
const retryTime = 1000; // the server also waits for its count

export function Overview() {
  const loaded = useSignal<Counted | null>(null);
  const error = useSignal("");
  useEffect(() => {
    let current = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const show = (counted: Counted): void => {
      if (!current) return;
      loaded.value = counted;
      error.value = "";
      if (counted.counting) timer = setTimeout(load, retryTime);
    };
    const load = (): void => void get<Counted>("/admin/overview").then(show, (e: unknown) => (error.value = sentence(errorText(e))));
    load();
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }, [revision.value]);
  const status = loaded.value ? loaded.value.counting && words.usage.counting : common.loading;
  return (
    <>
      <Heading title={words.sections.overview} />
      <Problems />
      <p class="soft overview-status" role="status">{error.value || status}</p>
      {loaded.value && <Figures {...loaded.value} />}
    </>
  );
}

function Figures({ totals, days, counted_at: at, newest_people: people, recent_rooms: rooms }: Counted) {
  if (!totals || !at) return null;
  const figures = [
    [words.sections.people, totals.people],
    [words.newThisWeek, totals.new_people],
    [words.activeThisWeek, totals.active_rooms],
  ] as const;
  return (
    <div class="overview" data-testid="overview">
      <div class="panels">
        {figures.map(([title, count]) => (
          <section key={title} class="panel">
            <h2>{title}</h2>
            <p class="figure">{number(count)}</p>
          </section>
        ))}
        {days.length > 0 && <DailyCharts days={days} at={at} />}
      </div>
      <Ownerless />
      <Rows title={words.recentActivity} rows={rooms.map(roomRow)} />
      <Rows title={words.newestPeople} rows={people.map(accountRow)} />
    </div>
  );
}

async function firstOwnerless(): Promise<AdminRoom[]> {
  const items: AdminRoom[] = [];
  let after: string | null = "";
  for (let i = 0; i < maxPages && after !== null && items.length < listed; i++) {
    const page: { items: AdminRoom[]; next: string | null } = await get("/admin/rooms", { kind: "ownerless", limit: String(listed), after });
    items.push(...page.items);
    after = page.next;
  }
  return items;
}

/** The first rooms that need an owner. The list of rooms has a filter for all of them. */
function Ownerless() {
  const chat = useChat();
  const rooms = useSignal<AdminRoom[]>([]);
  useEffect(() => {
    let current = true;
    firstOwnerless().then(
      (items) => current && (rooms.value = items),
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
