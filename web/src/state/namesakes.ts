// Loads the members of a small room whose names look alike, so that `UserNames` tells them apart without a member list.

import type { NamesakeList, Notice, User } from "@klatch/client";
import { SignalMap, type ClientCore, type Part } from "@klatch/client/core";
import { batch, signal } from "@preact/signals";

const maxNames = 20; // of one request

/** What is known of a room's members. A new one replaces it when any of them joins, leaves or changes. */
export interface Roster {
  readonly members: ReadonlySet<string>;
  readonly version: string;
  /** The members whose names in the store are those of this version. */
  readonly named: Set<string>;
  /** The names of other users whose namesakes are loaded. */
  readonly compared: Set<string>;
}

export class Namesakes implements Part {
  /** By room. */
  readonly rosters = new SignalMap<Roster>();
  /** Counts the times that `need` may have become necessary. */
  readonly changes = signal(0);
  private readonly current = new Set<string>(); // rooms that are loaded or loading, and have missed no change
  private readonly running = new Set<string>();

  constructor(private readonly core: ClientCore) {}

  /** Reports whether a room's member list is there anyway, and serves instead. A direct room is named after its members. */
  usesList(room: string): boolean {
    return this.core.members.current.has(room) || Boolean(this.core.store.rooms.peek(room)?.direct);
  }

  /** Loads a room's namesakes and its roster, unless they are current. */
  async need(room: string): Promise<void> {
    if (this.usesList(room)) return this.core.members.need(room);
    if (this.current.has(room) || this.running.has(room)) return;
    this.current.add(room);
    this.running.add(room);
    const list = await this.load(room, "");
    this.running.delete(room);
    batch(() => {
      if (!this.current.has(room)) this.changes.value++; // meanwhile
      if (!list?.version) return void this.current.delete(room); // the next message or connection asks again
      if (list.version === this.rosters.peek(room)?.version) return;
      this.rosters.set(room, { members: new Set(list.members), version: list.version, named: new Set(), compared: new Set() });
    });
  }

  /** Loads the members who look like users who are not members, such as former ones. */
  compare(room: string, { compared }: Roster, users: readonly User[]): void {
    const names = [...new Set(users.map((u) => u.display_name || u.username))].filter((name) => !compared.has(name));
    for (const name of names) compared.add(name);
    while (names.length > 0) {
      const some = names.splice(0, maxNames);
      const query = new URLSearchParams(some.map((name) => ["name", name]));
      void this.load(room, `?${query.toString()}`).then((list) => list ?? some.forEach((name) => compared.delete(name)));
    }
  }

  apply(n: Notice): void {
    const before = this.current.size;
    if (n.type === "ready" || n.type === "reset") this.current.clear(); // no replay has new names
    if (n.type === "member_joined" || n.type === "member_left") this.current.delete(n.room);
    if (n.type === "room_updated") this.current.delete(n.id); // it may have been large, and reported no changes
    if (n.type === "user_updated") {
      for (const room of this.current) if (this.running.has(room) || this.rosters.peek(room)?.members.has(n.id)) this.current.delete(room);
    }
    if (this.current.size < before || n.type === "reset" || n.type === "room_updated") this.changes.value++;
  }

  clear(): void {
    this.current.clear();
    this.rosters.clear();
  }

  /** Stores the users of a response. It returns nothing after a failure. */
  private async load(room: string, query: string): Promise<NamesakeList | undefined> {
    const { api, closed, members, store } = this.core;
    let list: NamesakeList | undefined;
    try {
      await store.people.keepUpdates(async () => {
        const page = await api.request<NamesakeList>("GET", `/rooms/${room}/namesakes${query}`);
        if (closed.aborted) return;
        batch(() => store.people.received(page.items));
        if (page.next) void members.need(room); // so many make up much of the list
        list = page;
      });
    } catch {
      if (closed.aborted) return undefined;
      if (store.connection.peek() === "online" && store.rooms.peek(room)?.role) void members.need(room);
    }
    return list;
  }
}
