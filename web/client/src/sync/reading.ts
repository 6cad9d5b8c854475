// Turns what was on screen into read markers. A key is a room or the `timelineKey` of a thread.
//
// A marker reads all that precedes it, so it moves only over messages that were seen. Those beyond a gap become a range,
// which the marker passes when the gap is closed. A reader may skip a gap on purpose, but never a mention or a direct
// message. While a conversation is marked as unread, the mark takes the marker's place and moves in the same way.

import { batch, untracked } from "@preact/signals-core";
import type { ClientCore } from "../client-core.ts";
import type { Part } from "../part.ts";
import type { Counts, Message, Notice, Room, SeenState } from "../protocol/types.ts";
import { ownCounts } from "../state/rooms.ts";
import { advanced, contains, joined, latest } from "../state/seen-ranges.ts";
import { parseTimelineKey, timelineKey } from "../state/timeline-key.ts";
import { unreadLimit } from "../state/unread.ts";
import { ActivityLoader } from "./activity-loader.ts";
import { Preferences } from "./preferences.ts";
import { SeenStates } from "./seen-states.ts";

/** An id before all messages. */
const start = "1".padStart(26, "0");

/** Get it with `core.part(Reading)`. From then on the user's posts read nothing, and their replies follow the thread. */
export class Reading implements Part {
  /** Is called when a room's marker has moved. */
  moved: ((room: string, id: string) => void) | undefined;
  private readonly activity: ActivityLoader;
  private readonly preferences: Preferences;
  private readonly states: SeenStates;

  constructor(private readonly core: ClientCore) {
    this.activity = core.part(ActivityLoader);
    this.preferences = core.part(Preferences);
    this.states = new SeenStates(core, (state) => this.received(state), (key) => this.moveMark(key));
    core.posting = (room, root, sent) => untracked(() => this.posting(room, root, sent));
  }

  /** Whether the marks of the user's other devices have arrived. */
  get isLoaded(): boolean {
    return this.preferences.loaded.value && this.states.loaded.value;
  }

  /** Returns the id after which a conversation is marked as unread. */
  markOf(key: string): string | undefined {
    return parseTimelineKey(key)[1] ? this.states.markOf(key) : this.preferences.rooms.value[key]?.readUpTo;
  }

  /** Returns the id up to which all is read; undefined if that is not known. */
  markerOf(key: string): string | undefined {
    const base = this.baseOf(key);
    return base && advanced(base, this.states.rangesOf(key));
  }

  /** Reports whether a message was seen beyond a gap. */
  hasSeen(key: string, id: string): boolean {
    return contains(this.states.rangesOf(key), id);
  }

  /** Returns the counts of a room's timeline without what was seen beyond a gap. */
  countsOf(r: Room): Counts {
    const own = ownCounts(r);
    const ranges = this.states.rangesOf(r.id).filter((range) => range.through > r.last_read);
    if (ranges.length === 0 || own.unread === 0) return own;
    const less = (n: number, seen: number): number => (n < unreadLimit ? Math.max(0, n - seen) : n);
    const named = this.activity.entries.value.filter(({ kind, message: m }) => kind === "mention" && m.room === r.id && !m.thread_only && m.id > r.last_read && contains(ranges, m.id));
    const mentions = less(own.mentions, named.length);
    return { mentions, unread: Math.max(1, mentions, less(own.unread, ranges.reduce((n, range) => n + (range.after >= r.last_read ? range.count : 0), 0))) };
  }

  /** Returns the id of the last message before a shown one that can be unread. */
  before(key: string, id: string): string {
    const t = this.core.store.timeline(key);
    return t.rows.peek().findLast((e) => e.order < id && this.counts(e.shown.peek().message))?.order ?? (t.span.peek()?.from || start);
  }

  /** The shown messages from `first` to `through` are on screen. With `skip`, the user does not want to read those before. */
  saw(key: string, first: string, through: string, { atEnd = false, skip = false } = {}): void {
    const base = this.baseOf(key);
    if (!base || (through <= base && !(atEnd && this.markOf(key)))) return;
    const known = this.states.rangesOf(key);
    const after = this.before(key, first);
    const range = joined([...known, { after, through, count: 0 }]).find((r) => r.after <= after && through <= r.through);
    if (!range) return;
    const marker = advanced(base, known);
    if (range.after <= marker || this.mayPass(key, marker, range.after, skip && atEnd)) this.advance(key, latest(marker, range.through), atEnd);
    else if (range.after < range.through && !known.some((r) => r.after === range.after && r.through === range.through)) {
      this.states.change(key, { ranges: [{ ...range, count: Math.min(this.between(key, range.after, range.through).length, unreadLimit) }] });
    }
  }

  /** Marks a shown message and all after it as unread. */
  markUnread(key: string, id: string): void {
    const [room, root] = parseTimelineKey(key);
    const previous = this.core.store.timeline(key).rows.peek().findLast((e) => e.order < id)?.order ?? id.slice(0, 10).padEnd(26, "0");
    const readUpTo = latest(root, [previous, this.markerOf(key) ?? previous].sort()[0]);
    batch(() => {
      if (root) {
        this.activity.rewind(root, readUpTo, true);
        this.follow(room, root); // or only mentions would count
      } else this.preferences.setRoom(room, { readUpTo });
      this.states.change(key, { unread_after: readUpTo });
    });
  }

  /** Marks a room's timeline or a thread as read. */
  markRead(key: string): void {
    const { store } = this.core;
    const [room, root] = parseTimelineKey(key);
    const listed = this.activity.entries.peek().find((e) => e.message.reply_to === root)?.message.id;
    this.advance(key, root ? latest(listed, store.timeline(key).newest()?.id) : (store.rooms.peek(room)?.last?.id ?? ""), true);
  }

  apply(n: Notice): void {
    this.states.apply(n);
  }

  flush(): void {
    this.states.flush();
  }

  clear(): void {
    this.states.clear();
  }

  private baseOf(key: string): string | undefined {
    const [room, root] = parseTimelineKey(key);
    const r = this.core.store.rooms.get(room);
    if (!r?.role) return undefined;
    return root ? this.activity.markerOf(root, this.markOf(key)) : this.markOf(key) || r.last_read || start;
  }

  private counts(m: Message): boolean {
    return m.user !== this.core.store.myId && !m.deleted && !this.core.store.blocked.peek().has(m.user);
  }

  /** Returns the shown messages of a range that can be unread. */
  private between(key: string, after: string, through: string): Message[] {
    return this.core.store.timeline(key).rows.peek().map((e) => e.shown.peek().message).filter((m) => after < m.id && m.id <= through && this.counts(m));
  }

  /** Reports whether the marker may pass a gap: it has nothing unread or, with `skip`, nothing meant for the user. */
  private mayPass(key: string, marker: string, end: string, skip: boolean): boolean {
    const { store } = this.core;
    const [room, root] = parseTimelineKey(key);
    const r = store.rooms.peek(room)!;
    const counts = root ? this.activity.stateOf(root) : ownCounts(r);
    const marked = this.markOf(key) !== undefined;
    if (!counts || (!skip && (marked || counts.unread > 0))) return false;
    if (this.between(key, marker, end).some((m) => (r.direct || m.everyone || m.mentions?.includes(store.myId)) && !this.hasSeen(key, m.id))) return false;
    if ((store.timeline(key).span.peek()?.from ?? end) <= marker) return true;
    // Only the counts know the part that is not loaded. A room's do not cover its mark.
    return (root ? this.activity.isCurrent : !marked) && (r.direct ? counts.unread : counts.mentions) === 0;
  }

  private advance(key: string, id: string, atEnd: boolean): void {
    const [room, root] = parseTimelineKey(key);
    if (root) return void this.activity.readThread(room, root, id);
    const mark = this.markOf(key);
    const isNew = id > this.markerOf(key)!;
    batch(() => {
      if (this.core.markRead(room, id)) this.moved?.(room, id);
      if (mark && atEnd) this.preferences.setRoom(room, { readUpTo: "" });
      if (mark && !atEnd) {
        if (isNew) this.states.change(key, { ranges: [{ after: mark, through: id, count: 0 }] }); // see `moveMark`
      } else if (this.states.rangesOf(key).some((r) => r.through <= id)) this.states.change(key, {}); // the server removes them
    });
  }

  /** Each move of a room's mark is a write, so it waits for the ranges. */
  private moveMark(key: string): void {
    const [mark, readUpTo] = [this.preferences.rooms.peek()[key]?.readUpTo, this.markerOf(key)];
    if (mark && readUpTo && readUpTo > mark) this.preferences.setRoom(key, { readUpTo });
  }

  private received({ room, thread, read_up_to: mark }: SeenState): void {
    if (thread && mark) this.activity.rewind(thread, mark);
    if (thread || this.activity.entries.peek().some((e) => e.message.room === room)) this.activity.invalidate();
  }

  /** For the server, a reply reads its thread, and a first post its direct room. A mark keeps what is unread. */
  private posting(room: string, root: string | undefined, sent: Promise<unknown>): void {
    const { rooms, connection } = this.core.store;
    const r = rooms.peek(room);
    if (r?.direct && ownCounts(r).unread > 0 && !this.markOf(room)) this.preferences.setRoom(room, { readUpTo: r.last_read || start });
    if (!root) return;
    if (this.activity.stateOf(root)?.unread || !this.activity.isCurrent || connection.peek() !== "online") {
      this.activity.flush();
      this.states.change(timelineKey(room, root), { keep: true });
    }
    sent.then(() => this.follow(room, root), () => undefined);
  }

  private follow(room: string, root: string): void {
    if (!this.activity.stateOf(root)?.following) this.activity.follow(room, root).catch((e: unknown) => this.core.report("activity", e));
  }
}
