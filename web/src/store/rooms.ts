// The rooms that are known, and how much in them is unread.

import { computed, signal } from "@preact/signals";
import type { Message, Room, RoomFacts, RoomRole } from "../wire/types.ts";
import { isAside } from "./aside.ts";
import { Keyed } from "./keyed.ts";

/** Of which messages of a room somebody wants to be notified. */
export const levels = ["all", "mentions", "nothing"] as const;
export type Level = (typeof levels)[number];

/** How somebody wants to hear of a room. */
export interface RoomPreference {
  readonly level?: Level;
  readonly muted?: boolean;
  /** The message after which all is unread, as somebody has marked it: the server's marker moves forward only. */
  readonly readUpTo?: string;
  /** The threads that somebody has opened, by their message, and the last reply that they have seen. */
  readonly threads?: Readonly<Record<string, string>>;
}

/** The server counts no further. */
export const unreadLimit = 100;

/** A number of unread messages as it is shown. */
export const shownUnread = (n: number): string => (n >= unreadLimit ? `${unreadLimit - 1}+` : String(n));

const mostThreads = 50; // of a room, whose last seen reply is remembered

/** What people call a room that is not direct. */
export const calledOf = (r: Pick<RoomFacts, "name" | "title">): string => r.title || r.name;

function withMarker(r: Room, id: string): Room {
  if (r.last_read >= id) return r;
  const all = !r.last || r.last.id <= id;
  return { ...r, last_read: id, unread: all ? 0 : r.unread, mentions: all ? 0 : r.mentions };
}

export class Rooms {
  private readonly all = new Keyed<Room>();
  /** The one that is shown; "" for none. */
  readonly open = signal("");

  readonly joined = computed(() => this.all.keys.map((id) => this.all.get(id)!).filter((r) => r.role !== ""));
  readonly unread = computed(() => this.joined.value.reduce((n, r) => n + this.countOf(r), 0));
  /** By room; where there is none, it is as usual. */
  readonly preferences = signal<Readonly<Record<string, RoomPreference>>>({});

  get(id: string): Room | undefined {
    return this.all.get(id);
  }

  peek(id: string): Room | undefined {
    return this.all.peek(id);
  }

  /** How many messages of a room somebody wants to know of: in a muted one, those that mention them. */
  countOf(r: Room): number {
    const { muted, readUpTo } = this.preferences.value[r.id] ?? {};
    return Math.max(muted ? r.mentions : r.unread, readUpTo ? 1 : 0);
  }

  levelOf(r: Room): Level {
    return this.preferences.value[r.id]?.level ?? (r.direct ? "all" : "mentions");
  }

  prefer(room: string, p: RoomPreference): void {
    this.preferences.value = { ...this.preferences.peek(), [room]: { ...this.preferences.peek()[room], ...p } };
  }

  readThread(room: string, id: string, upTo: string): void {
    const had = this.preferences.peek()[room]?.threads ?? {};
    if ((had[id] ?? "") >= upTo) return;
    const others = Object.entries(had).filter(([other]) => other !== id);
    this.prefer(room, { threads: Object.fromEntries([...others.slice(1 - mostThreads), [id, upTo]]) });
  }

  /** Their own reply is no news to anybody, wherever it was when they closed the thread. */
  answered(room: string, id: string, reply: string): void {
    if (this.preferences.peek()[room]?.threads?.[id]) this.readThread(room, id, reply);
  }

  /** Whether a thread that was opened before has later replies. */
  isThreadUnread(room: string, id: string, replies: readonly string[]): boolean {
    const seen = this.preferences.value[room]?.threads?.[id];
    return seen !== undefined && replies.some((r) => r > seen);
  }

  /** Keeps a newer read marker, which may still be on its way to the server. */
  set(r: Room): void {
    this.all.set(r.id, withMarker(r, this.peek(r.id)?.last_read ?? ""));
  }

  delete(id: string): void {
    this.all.delete(id);
  }

  clear(): void {
    this.open.value = "";
    this.all.clear();
  }

  /** Takes the server's list for the truth; returns the rooms that are no more. */
  replace(rooms: Room[]): string[] {
    const has = new Set(rooms.map((r) => r.id));
    const gone = this.all.peekKeys().filter((id) => !has.has(id));
    for (const r of rooms) this.set(r);
    return gone;
  }

  /** How often somebody changed a room. */
  changes = 0;

  setFacts({ id, name, title = "", topic, private: hidden, direct, members, archived = false, default: open = false, avatar = "" }: RoomFacts): void {
    this.changes++;
    this.all.update(id, (r) => ({ ...r, name, title, topic, private: hidden, direct, members, archived, default: open, avatar }));
  }

  setRole(id: string, role: RoomRole): void {
    this.all.update(id, (r) => ({ ...r, role }));
  }

  /** Counts a message. What is not newer than the room as we got it has been counted there. */
  count(m: Message, me: string): void {
    this.all.update(m.room, (r) => {
      if (r.last && m.id <= r.last.id) return r;
      const late = m.user !== me && m.id > r.last_read;
      const named = late && (m.everyone || m.mentions?.includes(me));
      const news = late && (named || !isAside(m));
      return {
        ...r,
        last: { id: m.id, at: m.at },
        unread: Math.min(unreadLimit, r.unread + (news ? 1 : 0)),
        mentions: Math.min(unreadLimit, r.mentions + (named ? 1 : 0)),
      };
    });
  }

  /** The user has seen all up to a message. Of what came after it the counts stay. */
  markRead(room: string, id: string): void {
    this.all.update(room, (r) => withMarker(r, id));
  }
}
