// The user's settings for each room. They are kept in this browser, because the server has no place for them.

import type { Room } from "@klatch/client";
import type { ChatStore } from "@klatch/client/core";
import { computed, effect, signal } from "@preact/signals";
import { remember, remembered } from "../offline/local-storage.ts";

/** Which messages of a room cause a notification. */
export const levels = ["all", "mentions", "nothing"] as const;
export type Level = (typeof levels)[number];

export interface RoomPreference {
  readonly level?: Level;
  readonly muted?: boolean;
  /** The user has marked everything after this message as unread. The server's marker only moves forward. */
  readonly readUpTo?: string;
  /** The last seen reply of each thread that the user has opened. */
  readonly threads?: Readonly<Record<string, string>>;
}

const maxThreads = 50; // of a room

export class RoomPreferences {
  readonly byRoom = signal<Readonly<Record<string, RoomPreference>>>({});
  /** The sum of `countOf` over all rooms. */
  readonly unread = computed(() => this.store.rooms.joined.value.reduce((n, r) => n + this.countOf(r), 0));

  constructor(private readonly store: ChatStore) {}

  /** Returns the number on a room's badge. A muted room counts only mentions. */
  countOf(r: Room): number {
    const { muted, readUpTo } = this.byRoom.value[r.id] ?? {};
    return Math.max(muted ? r.mentions : r.unread, readUpTo ? 1 : 0);
  }

  levelOf(r: Room): Level {
    return this.byRoom.value[r.id]?.level ?? (r.direct ? "all" : "mentions");
  }

  set(room: string, p: RoomPreference): void {
    this.byRoom.value = { ...this.byRoom.peek(), [room]: { ...this.byRoom.peek()[room], ...p } };
  }

  readThread(room: string, id: string, upTo: string): void {
    const had = this.byRoom.peek()[room]?.threads ?? {};
    if ((had[id] ?? "") >= upTo) return;
    const others = Object.entries(had).filter(([other]) => other !== id);
    this.set(room, { threads: Object.fromEntries([...others.slice(1 - maxThreads), [id, upTo]]) });
  }

  /** Counts the user's own reply as read, even if it arrives after they closed the thread. */
  replied(room: string, id: string, reply: string): void {
    if (this.byRoom.peek()[room]?.threads?.[id]) this.readThread(room, id, reply);
  }

  /** Reports whether a thread that was opened before has later replies. */
  isThreadUnread(room: string, id: string, replies: readonly string[]): boolean {
    const seen = this.byRoom.value[room]?.threads?.[id];
    return seen !== undefined && replies.some((r) => r > seen);
  }

  /** Loads the preferences of each user who signs in, and stores changes. Other tabs follow. */
  persist(): void {
    const { byRoom } = this;
    const { me } = this.store;
    const key = (): string => `rooms.${me.value?.id ?? ""}`;
    const load = (): void => void (byRoom.value = JSON.parse(remembered(key()) ?? "{}") as typeof byRoom.value);
    effect(load);
    effect(() => {
      const text = JSON.stringify(byRoom.value);
      if (me.peek() && text !== (remembered(key()) ?? "{}")) remember(key(), text);
    });
    window.addEventListener("storage", (e) => {
      if (e.key?.endsWith(key())) load();
    });
  }
}
