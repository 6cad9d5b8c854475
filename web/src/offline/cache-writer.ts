// Writes to the database what has changed in the store, now and then, when the page has nothing else to do.
//
// One transaction holds pages, rooms and the cursor, all as they are at one moment: so the pages never lack what
// the cursor says is known. One tab writes, as the Web Locks decide (where there are none: all do). Who finds that
// somebody else has written since knows nothing of the pages there, and writes all anew.

import type { ChatStore } from "@klatch/client/core";
import type { ReadonlySignal } from "@preact/signals";
import type { AccountDatabase } from "./account-database.ts";
import { done, writing } from "./indexeddb.ts";
import { databaseOf, most, type KeptPage, type Overview, type Weight } from "./schema.ts";
import { putSnapshot } from "./snapshot-writer.ts";
import { dropSnapshot } from "./snapshot.ts";

const everyMs = 2000;
const idleWithin = 5000;

/** What the tab knows of the kept content. */
export interface CacheIndex {
  /** Rooms whose messages have changed since they were written. */
  readonly dirty: Set<string>;
  /** Whether anything is to be written. */
  due: boolean;
  /** What is kept of other rooms; it is of no use any more once replace is set. */
  pages: Map<string, Weight>;
  turn: number;
  /** All pages there are to be replaced. */
  replace: boolean;
  /** Rooms with news whose page has not been read yet: until then nothing can be written. */
  readonly reading: ReadonlyMap<string, unknown>;
}

export class CacheWriter {
  private timer: ReturnType<typeof setTimeout> | undefined;
  private release: (() => void) | null = null;
  private readonly waiting = new AbortController();
  private writes = false;

  constructor(
    private readonly user: string,
    private readonly database: AccountDatabase,
    private readonly store: ChatStore,
    private readonly index: CacheIndex,
    private readonly cursor: () => string,
    private readonly openRoom: ReadonlySignal<string>,
  ) {}

  /** Waits for its turn to be the tab that writes. */
  start(): void {
    if (!navigator.locks) return this.elected();
    const held = (): Promise<void> => {
      this.elected();
      return new Promise((resolve) => (this.release = resolve));
    };
    navigator.locks.request(databaseOf(this.user), { signal: this.waiting.signal }, held).catch(() => undefined); // stopped
  }

  private elected(): void {
    this.writes = true;
    if (this.index.due) this.soon();
  }

  stop(): void {
    this.writes = false;
    clearTimeout(this.timer);
    this.waiting.abort();
    this.release?.();
  }

  /** Something has changed. */
  soon(): void {
    if (!this.writes) return;
    this.timer ??= setTimeout(() => whenIdle(() => void this.flush()), everyMs);
  }

  async flush(): Promise<void> {
    clearTimeout(this.timer);
    this.timer = undefined;
    const { index } = this;
    if (!this.writes || !index.due) return;
    let now: Overview | null = null;
    const written = await this.database.use((db) => {
      const t = writing(db, ["overview", "pages"]);
      const had = t.objectStore("overview").get("start") as IDBRequest<Overview | undefined>;
      had.onsuccess = () => (now = this.write(t, had.result?.turn ?? 0));
      return done(t).then(() => true);
    });
    if (!written) this.forget();
    else if (now && this.writes) this.putSnapshot(now);
    if (index.due) this.soon();
  }

  /** What was to be written is not: the next time all is. */
  private forget(): void {
    this.index.replace = this.index.due = true;
  }

  /** Of what was just written; if more has happened since, that is written soon. */
  private putSnapshot(o: Overview): void {
    if (!this.index.due) putSnapshot(this.user, o, pageOf(this.store, o.open));
    else dropSnapshot();
  }

  /** Writes what the store holds now. */
  private write(t: IDBTransaction, turn: number): Overview | null {
    const { index, store } = this;
    const cursor = this.cursor();
    if (!this.writes || !cursor || index.reading.size > 0) return null;
    if (turn !== index.turn) index.replace = true;
    const pages = t.objectStore("pages");
    if (index.replace) {
      pages.clear();
      index.pages.clear();
      for (const room of store.timelineKeys()) index.dirty.add(room);
    }
    for (const room of index.dirty) this.writePage(pages, room);
    const shown = index.pages.get(this.openRoom.peek());
    if (shown) shown.used = Date.now();
    for (const room of tooMuch([...index.pages.values()])) {
      pages.delete(room);
      index.pages.delete(room);
    }
    index.turn = turn + 1;
    const o = overview(store, this.openRoom.peek(), cursor, turn + 1, [...index.pages.values()]);
    t.objectStore("overview").put(o, "start");
    index.dirty.clear();
    index.replace = index.due = false;
    store.cachedRooms.clear();
    for (const room of index.pages.keys()) store.cachedRooms.add(room);
    return o;
  }

  private writePage(pages: IDBObjectStore, room: string): void {
    const p = pageOf(this.store, room);
    if (!p) {
      pages.delete(room);
      this.index.pages.delete(room);
      return;
    }
    pages.put(p);
    this.index.pages.set(room, { room, bytes: weigh(p), used: Date.now() });
  }
}

/** The newest messages of a room, if it is known that none is missing. */
export function pageOf(store: ChatStore, room: string): KeptPage | null {
  const newest = store.rooms.peek(room)?.role ? store.timeline(room).newestSpan() : null;
  if (!newest) return null;
  let at = newest.messages.length;
  let bytes = 0;
  while (at > 0 && newest.messages.length - at < most.messages) {
    bytes += weight(newest.messages[at - 1]!);
    if (bytes > most.roomBytes) break;
    at--;
  }
  if (at === 0) return { room, ...newest, threads: true };
  const messages = newest.messages.slice(at);
  return messages.length > 0 ? { room, from: messages[0]!.id, messages, threads: true } : null;
}

/** About what a message takes. */
function weight(m: { body: string }): number {
  return 2 * m.body.length + 300;
}

function weigh(p: KeptPage): number {
  return p.messages.reduce((sum, m) => sum + weight(m), 0);
}

/** The rooms whose pages go, those that were longest of no use first. */
export function tooMuch(pages: Weight[]): string[] {
  let bytes = 0;
  const newestFirst = [...pages].sort((a, b) => b.used - a.used);
  return newestFirst.filter((p, i) => (bytes += p.bytes) > most.bytes || i >= most.rooms).map((p) => p.room);
}

function overview(store: ChatStore, open: string, cursor: string, turn: number, pages: Weight[]): Overview {
  const rooms = store.rooms.joined.peek();
  const direct = rooms.filter((r) => r.direct).map((r): Overview["direct"][number] => [r.id, store.people.members.peek(r.id) ?? []]);
  const users = store.people.users.peekKeys().slice(-most.users).map((id) => store.people.users.peek(id)!);
  return { turn, cursor, open, rooms: [...rooms], users, direct, pages };
}

function whenIdle(f: () => void): void {
  if ("requestIdleCallback" in globalThis) requestIdleCallback(f, { timeout: idleWithin });
  else f();
}
