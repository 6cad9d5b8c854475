// The account's preferences for each room, and their copy in localStorage for a start without the server.

import { ownCounts, type Room } from "@klatch/client";
import { Preferences, threadCounts, type ClientCore, type PreferenceValues, type Reading, type RoomPreference } from "@klatch/client/core";
import { computed, effect, type ReadonlySignal } from "@preact/signals";
import { remember, remembered, storedAs } from "../offline/local-storage.ts";
import type { SignOut } from "../offline/tabs.ts";

export const levels = ["all", "mentions", "nothing"] as const;

export interface RoomCounts {
  /** In the timeline and in threads. Of a muted room's timeline only mentions count. */
  unread: number;
  timeline: number;
  mentions: number;
  /** What is meant for the user: mentions, direct messages, and replies in threads that they follow. */
  personal: number;
}

export class RoomPreferences {
  readonly account: Preferences;
  readonly byRoom: ReadonlySignal<Readonly<Record<string, RoomPreference>>>;
  /** The rooms whose counts may be above 0. */
  private readonly counted = computed(() => {
    const byRoom = this.byRoom.value;
    return this.core.store.rooms.joined.value.filter((r) => r.unread || r.mentions || byRoom[r.id]?.readUpTo);
  });
  /** The sums of `countsOf` over all rooms. */
  readonly unread = this.sum("unread");
  readonly personal = this.sum("personal");
  /** The direct rooms with unread messages, other than mentions. */
  readonly unreadDirect = computed(() => this.counted.value.filter((r) => r.direct && this.countsOf(r).timeline > ownCounts(r).mentions));

  constructor(
    private readonly core: ClientCore,
    private readonly reading: ReadonlySignal<Reading | null>,
  ) {
    this.account = core.part(Preferences);
    this.byRoom = this.account.rooms;
  }

  countsOf(r: Room): RoomCounts {
    if (r.archived) return { timeline: 0, unread: 0, mentions: 0, personal: 0 }; // or badges would depend on whether it is loaded
    const { muted, readUpTo } = this.byRoom.value[r.id] ?? {};
    const own = ownCounts(r);
    const left = ((own.unread > 0 || readUpTo) && this.reading.value?.countsOf(r)) || own;
    const threads = threadCounts(r);
    const timeline = readUpTo ? left.unread || 1 : muted ? left.mentions : left.unread;
    return { timeline, unread: timeline + threads.unread, mentions: left.mentions + threads.mentions, personal: (r.direct ? timeline : left.mentions) + threads.unread };
  }

  private sum(field: keyof RoomCounts): ReadonlySignal<number> {
    return computed(() => this.counted.value.reduce((n, r) => n + this.countsOf(r)[field], 0));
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
