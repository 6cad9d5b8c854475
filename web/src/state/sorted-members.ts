// The member list of a large room, which the server sorts, searches and pages.
//
// Such a room reports only its totals, so the list is read again when they change. Every reader does that, so each
// pauses in proportion to the number online: together they send about 20 requests a second at most.

import type { Member, MemberList, Notice } from "@klatch/client";
import { isTemporary, type ClientCore } from "@klatch/client/core";
import { batch, signal } from "@preact/signals";
import { isDeleted } from "./user-names.ts";

const firstPage = 50;
const pageSize = 200;
const pausePerReader = 60; // ms
const sortingLag = 0.1; // ms for each member, by which the server's order may be behind
const leastPause = 1000;
const typingPause = 200;
const retryDelay = 3000;
/** So many counts may report no change: one responds to `watch`, and one follows the user's own connection. */
const echoes = 2;

export class SortedMembers {
  readonly items = signal<readonly Member[]>([]);
  /** The cursor of the next page; null at the end. */
  readonly next = signal<string | null>("");
  private search = "";
  private wanted = firstPage;
  private followers = 0;
  private stop: (() => void)[] = [];
  private counts = 0;
  private online: number | undefined;
  private since: Notice[] | undefined; // the events during the latest request, until it has succeeded
  private timer: ReturnType<typeof setTimeout> | undefined;
  private guessed = false; // the timer was set before the first count, as if all members were online

  constructor(
    private readonly core: ClientCore,
    private readonly room: string,
  ) {}

  /** Loads the list, and keeps it current until the returned function is called. */
  follow(): () => void {
    if (this.followers++ === 0) {
      const { events, members } = this.core;
      this.counts = 0;
      // A user who adds or removes a member loads the unsorted list, and should see the change without a pause.
      const changed = (room: string): void => void (room === this.room && this.load(""));
      members.loads.add(changed);
      this.stop = [events.on("event", (n) => this.apply(n)), () => members.loads.delete(changed)];
      void this.load("");
    }
    return () => {
      if (--this.followers > 0) return;
      this.stop.forEach((stop) => stop());
      this.cancel();
    };
  }

  covers(user: string): boolean {
    return this.followers > 0 && this.items.peek().some((m) => m.id === user);
  }

  find(search: string): void {
    if (search === this.search) return;
    this.cancel();
    [this.search, this.wanted, this.next.value] = [search, firstPage, ""];
    this.loadIn(typingPause);
  }

  more(): void {
    const next = this.next.peek();
    if (!next || this.since || this.followers === 0) return;
    this.wanted = this.items.peek().length + pageSize;
    void this.load(next);
  }

  private apply(n: Notice): void {
    const items = this.items.peek();
    if (/^(presence|profile_changed)/.test(n.type)) this.since?.push(n);
    if (n.type === "user_updated") this.items.value = items.flatMap((m) => (m.id !== n.id ? m : isDeleted(n) ? [] : { ...m, avatar: "", ...n }));
    if (n.type === "user_updated" || n.type === "names_changed" || (n.type === "room_updated" && n.id === this.room)) this.outdate();
    if (n.type !== "presence" || n.room !== this.room) return;
    const present = items.filter((m) => m.status !== "offline").length;
    const expected = present < items.length && !this.search ? present : this.online;
    const guessed = this.guessed;
    if (guessed) this.stopTimer();
    if (++this.counts > echoes || guessed || (!this.since && n.online !== expected)) this.outdate();
    this.online = n.online;
  }

  private outdate(): void {
    const { people, rooms } = this.core.store;
    const members = rooms.peek(this.room)?.members ?? 0;
    const online = people.online.peek(this.room);
    if (this.timer === undefined) this.guessed = online === undefined;
    const pause = Math.max(leastPause, (online ?? members) * pausePerReader);
    this.loadIn(Math.max(members * sortingLag, (pause * (1 + Math.random())) / 2));
  }

  private loadIn(delay: number): void {
    if (this.followers > 0) this.timer ??= setTimeout(() => void this.load(""), delay);
  }

  private stopTimer(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.guessed = false;
  }

  private cancel(): void {
    this.stopTimer();
    this.since = undefined;
  }

  /** Loads the rows that are wanted after a cursor; with "", all again. */
  private async load(after: string): Promise<void> {
    const { api, members, store } = this.core;
    if (!after) this.cancel();
    const since: Notice[] = (this.since = []);
    const found: Member[] = [];
    const missing = this.wanted - (after ? this.items.peek().length : 0);
    await store.people.keepUpdates(async () => {
      let next: string | null = after;
      do {
        const page: MemberList = await api.members(this.room, { limit: Math.min(missing - found.length, pageSize), sorted: true, search: this.search, after: next, details: true });
        if (since !== this.since) return;
        members.received?.(page, since);
        found.push(...page.items);
        next = page.next;
      } while (next && found.length < missing);
      this.since = undefined;
      batch(() => {
        store.people.listed(found);
        for (const n of since) store.apply(n); // the response may be older
        this.items.value = [...new Map([...(after ? this.items.peek() : []), ...found].map((m) => [m.id, m])).values()];
        this.next.value = next;
      });
    }).catch((e: unknown) => {
      if (since !== this.since) return;
      if (isTemporary(e)) this.loadIn(retryDelay);
      this.core.report("members", e);
    });
  }
}
