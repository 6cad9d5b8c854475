import { computed } from "@preact/signals-core";
import type { Counts, Message, Room, RoomFacts, RoomRole, ServerMessageEdited } from "../protocol/types.ts";
import { shallowEqual } from "../store.ts";
import { SignalMap } from "./signal-map.ts";
import { UnreadCounter, unreadLimit } from "./unread.ts";

/** A room whose counts include unread replies that only their threads show has both parts. A cache keeps them. */
type CountedRoom = Room & { parts?: { own: Counts; threads: Counts } };

/** Returns the counts of a room's timeline: without the replies that only their threads show. */
export const ownCounts = (room: CountedRoom): Counts => room.parts?.own ?? room;

/** Returns the counts of the replies that only their threads show. */
export const threadCounts = (room: CountedRoom): Counts => room.parts?.threads ?? { unread: 0, mentions: 0 };

/** The known rooms, with their unread counts. */
export class Rooms {
  private readonly all = new SignalMap<CountedRoom>();
  private readonly counters = new Map<string, UnreadCounter>(); // also of rooms that are still being loaded
  private threads = new Map<string, Counts>(); // by room
  private readonly revisions = new Map<string, number>();

  /** The ids of rooms, by "key:KEY", as far as they were looked up. */
  readonly keys = new SignalMap<string>();
  /** The rooms of which the user is a member. */
  readonly joined = computed(() => this.all.keys.map((id) => this.all.get(id)!).filter((r) => r.role !== ""));

  /** `stale` is called when only the server can tell a room's unread counts. */
  constructor(
    private readonly me: () => string,
    private readonly stale: (room: string) => void,
    private readonly blocks: (user: string) => boolean,
  ) {}

  /** Returns a room, and subscribes the running effect to it. */
  get(id: string): Room | undefined {
    return this.all.get(id);
  }

  /** Returns a room without subscribing. */
  peek(id: string): Room | undefined {
    return this.all.peek(id);
  }

  /** Returns the id of the user's room with a name or a known key, and any other text as it is. */
  idOf(room: string): string {
    if (!room || this.all.get(room)) return room;
    const named = this.joined.value.filter((r) => r.name === room || r.id === this.keys.get(room));
    return named.length === 1 ? named[0]!.id : room;
  }

  /** Takes a room from the server. Newer messages and a newer read marker remain counted. */
  set({ by_marker: byMarker, ...room }: CountedRoom): void {
    if (room.parts) this.threads.set(room.id, room.parts.threads);
    this.counter(room.id).snapshot({ ...room, ...byMarker, ...room.parts?.own });
    this.all.set(room.id, this.counted(room));
  }

  /** Takes the unread replies that only their threads show, of all rooms that have any. */
  setThreadCounts(counts: Map<string, Counts>): void {
    const rooms = [...this.threads.keys(), ...counts.keys()];
    this.threads = counts;
    for (const id of rooms) this.recount(id);
  }

  delete(id: string): void {
    this.all.delete(id);
    this.counters.delete(id);
    this.threads.delete(id);
    this.revise(id);
  }

  clear(): void {
    this.all.clear();
    this.keys.clear();
    this.counters.clear();
    this.threads.clear();
    this.revisions.clear();
  }

  /** Takes the rooms of `ready`, and returns the ids of joined rooms that are not among them. */
  replace(rooms: Room[], resumed: boolean): string[] {
    const listed = new Set(rooms.map((r) => r.id));
    if (!resumed) for (const counter of this.counters.values()) counter.reset();
    for (const r of rooms) this.set(r);
    return this.all.peekKeys().filter((id) => !listed.has(id) && this.peek(id)!.role);
  }

  /** Counts the events that a response could undo. If it changes during a request for the room, ask again. */
  revision(id: string): number {
    return this.revisions.get(id) ?? 0;
  }

  /** Takes the fields that are the same for every member. */
  setFacts({ id, name, title = "", topic, private: hidden, direct, members, archived = false, default: open = false, avatar = "", announcement = false, thread_replies = false, slow_mode_s = 0, published_from = "", data }: RoomFacts): void {
    this.revise(id);
    this.all.update(id, (r) => ({ ...r, name, title, topic, private: hidden, direct, members, archived, default: open, avatar, announcement, thread_replies, slow_mode_s, published_from, data }));
  }

  setRole(id: string, role: RoomRole): void {
    this.all.update(id, (r) => ({ ...r, role }));
  }

  messageArrived(m: Message, live: boolean): void {
    this.count(m.room, (c) => c.message(m, live));
  }

  messageEdited(n: ServerMessageEdited, live: boolean): void {
    if (n.mentions?.length || n.everyone || this.peek(n.room)?.mentions) this.revise(n.room);
    this.count(n.room, (c) => c.edited(n, live));
  }

  messageDeleted(room: string, id: string): void {
    this.revise(room);
    this.count(room, (c) => c.deleted(id));
  }

  messagesExpired(room: string, before: string): void {
    this.revise(room);
    this.count(room, (c) => c.expired(before));
  }

  /** Moves the user's read marker in this store only. */
  markRead(room: string, id: string): void {
    this.count(room, (c) => c.read(id));
  }

  /** Counts the events again after a change of the blocked users. With `reload`, the server's counts are outdated too. */
  blocksChanged(reload: boolean): void {
    for (const r of this.joined.peek()) {
      if (reload) this.revise(r.id);
      this.count(r.id, () => !reload || (r.last?.id ?? "") <= r.last_read);
    }
  }

  private revise(id: string): void {
    this.revisions.set(id, this.revision(id) + 1);
  }

  private counter(id: string): UnreadCounter {
    const counter = this.counters.get(id) ?? new UnreadCounter(this.me, this.blocks);
    this.counters.set(id, counter);
    return counter;
  }

  private count(id: string, change: (c: UnreadCounter) => boolean): void {
    const known = change(this.counter(id));
    this.recount(id);
    if (!known && this.peek(id)) this.stale(id);
  }

  private recount(id: string): void {
    const room = this.all.peek(id);
    if (!room) return;
    const now = this.counted(room);
    const fields = (r: CountedRoom): unknown[] => [r.unread, r.mentions, r.last_read, r.last, r.parts?.threads.unread, r.parts?.threads.mentions, ownCounts(r).unread];
    if (!shallowEqual(fields(now), fields(room))) this.all.set(id, now);
  }

  private counted(room: CountedRoom): CountedRoom {
    const { unread, mentions, ...fields } = this.counter(room.id).fields;
    const threads = this.threads.get(room.id);
    const own = { unread, mentions };
    const now = { ...room, ...fields, ...own };
    delete now.parts;
    if (!threads?.unread) return now;
    return { ...now, unread: Math.min(unread + threads.unread, unreadLimit), mentions: Math.min(mentions + threads.mentions, unreadLimit), parts: { own, threads } };
  }
}
