import { computed } from "@preact/signals-core";
import type { Message, Room, RoomFacts, RoomRole, ServerMessageEdited } from "../protocol/types.ts";
import { SignalMap } from "./signal-map.ts";
import { UnreadCounter } from "./unread.ts";

/** The known rooms, with their unread counts. */
export class Rooms {
  private readonly all = new SignalMap<Room>();
  private readonly counters = new Map<string, UnreadCounter>(); // also of rooms that are still being loaded
  private readonly revisions = new Map<string, number>();

  /** The ids of rooms, by "key:KEY", as far as they were looked up. */
  readonly keys = new SignalMap<string>();
  /** The rooms of which the user is a member. */
  readonly joined = computed(() => this.all.keys.map((id) => this.all.get(id)!).filter((r) => r.role !== ""));

  /** `stale` is called when only the server can tell a room's unread counts. */
  constructor(
    private readonly me: () => string,
    private readonly stale: (room: string) => void,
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
  set(room: Room): void {
    const counter = this.counter(room.id);
    counter.snapshot(room);
    this.all.set(room.id, { ...room, ...counter.fields });
  }

  delete(id: string): void {
    this.all.delete(id);
    this.counters.delete(id);
    this.revise(id);
  }

  clear(): void {
    this.all.clear();
    this.keys.clear();
    this.counters.clear();
    this.revisions.clear();
  }

  /** Takes the rooms of `ready`, and returns the ids of known rooms that are not among them. */
  replace(rooms: Room[], resumed: boolean): string[] {
    const listed = new Set(rooms.map((r) => r.id));
    if (!resumed) for (const counter of this.counters.values()) counter.reset();
    for (const r of rooms) this.set(r);
    return this.all.peekKeys().filter((id) => !listed.has(id));
  }

  /** Counts the events that a response could undo. If it changes during a request for the room, ask again. */
  revision(id: string): number {
    return this.revisions.get(id) ?? 0;
  }

  /** Takes the fields that are the same for every member. */
  setFacts({ id, name, title = "", topic, private: hidden, direct, members, archived = false, default: open = false, avatar = "", data }: RoomFacts): void {
    this.revise(id);
    this.all.update(id, (r) => ({ ...r, name, title, topic, private: hidden, direct, members, archived, default: open, avatar, data }));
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

  /** Moves the user's read marker in this store only. */
  markRead(room: string, id: string): void {
    this.count(room, (c) => c.read(id));
  }

  private revise(id: string): void {
    this.revisions.set(id, this.revision(id) + 1);
  }

  private counter(id: string): UnreadCounter {
    const counter = this.counters.get(id) ?? new UnreadCounter(this.me);
    this.counters.set(id, counter);
    return counter;
  }

  private count(id: string, change: (c: UnreadCounter) => boolean): void {
    const counter = this.counter(id);
    const known = change(counter);
    const room = this.peek(id);
    if (!room) return;
    const now = counter.fields;
    const same = now.unread === room.unread && now.mentions === room.mentions && now.last_read === room.last_read && now.last === room.last;
    if (!same) this.all.set(id, { ...room, ...now });
    if (!known) this.stale(id);
  }
}
