// The account's preferences for each room, and their copy in localStorage for a start without the server.

import { ownCounts, type Room } from "@klatch/client";
import { Preferences, type ClientCore, type PreferenceValues, type RoomPreference } from "@klatch/client/core";
import { computed, effect, type ReadonlySignal } from "@preact/signals";
import { remember, remembered, storedAs } from "../offline/local-storage.ts";
import type { SignOut } from "../offline/tabs.ts";

export const levels = ["all", "mentions", "nothing"] as const;

export class RoomPreferences {
  readonly account: Preferences;
  readonly byRoom: ReadonlySignal<Readonly<Record<string, RoomPreference>>>;
  /** The sum of `countOf` over all rooms. */
  readonly unread = computed(() => this.core.store.rooms.joined.value.reduce((n, r) => n + this.countOf(r), 0));

  constructor(private readonly core: ClientCore) {
    this.account = core.part(Preferences);
    this.byRoom = this.account.rooms;
  }

  /** Returns the number on a room's badge. A muted room counts only mentions. */
  countOf(r: Room): number {
    const { muted, readUpTo } = this.byRoom.value[r.id] ?? {};
    return Math.max(muted ? r.mentions : r.unread, readUpTo ? this.markedIn(r, readUpTo) + (muted ? 0 : r.unread - ownCounts(r).unread) : 0);
  }

  /** Counts the loaded messages of others after a mark. It is at least 1, because they may not be loaded. */
  private markedIn(r: Room, readUpTo: string): number {
    const { store } = this.core;
    void store.discarded.value;
    if (!store.timelineKeys().includes(r.id)) return 1; // creating one here would keep events from loading its cached page
    const marked = store.timeline(r.id).rows.value.filter(({ shown: { value: { message: m } } }) => m.id > readUpTo && m.user !== store.myId && !m.deleted && !store.blocked.value.has(m.user));
    return marked.length || 1;
  }

  set(room: string, p: RoomPreference): void {
    // A shortened id stands for "before this message". The server needs a whole one: the first of that millisecond.
    this.account.setRoom(room, p.readUpTo?.length === 25 ? { ...p, readUpTo: p.readUpTo.slice(0, 10).padEnd(26, "0") } : p);
  }

  /** Loads the copy of each user who signs in, and keeps it current. Tabs share the changes that are not sent yet. */
  persist(): void {
    const { account } = this;
    const load = (layer: "stored" | "pending"): void => void (account[layer].value = JSON.parse(remembered(this.key(layer)) ?? "{}") as PreferenceValues);
    const user = computed(() => this.core.store.me.value?.id);
    effect(() => {
      if (!user.value) return;
      load("stored");
      load("pending");
    });
    account.save = (layer, values) => {
      const text = JSON.stringify(values);
      remember(this.key(layer), text === "{}" ? null : text);
    };
    window.addEventListener("storage", (e) => e.key === storedAs(this.key("pending")) && load("pending"));
  }

  /** Erases the copy. Like unsent text, unsent changes outlast a session that ends by itself. */
  forget(kind: SignOut): void {
    remember(this.key("stored"), null);
    if (kind === "out") remember(this.key("pending"), null);
  }

  private key(layer: string): string {
    return `preferences.${layer}.${this.core.store.myId}`;
  }
}
