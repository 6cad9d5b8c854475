// The profiles and groups of other people. A profile loads when something shows it, together with the others on screen.

import type { GroupList, Notice, Person, PersonList, User } from "@klatch/client";
import { SignalMap, type ClientCore } from "@klatch/client/core";
import { batch } from "@preact/signals";
import { groups } from "./groups.ts";

const lifetime = 60_000; // no event says that an account was disabled
const pageSize = 100;
const timeout = 300;

export class Colleagues {
  private readonly profiles = new SignalMap<Person>();
  private readonly asked = new Map<string, number>(); // when, by user
  private readonly wanted = new Set<string>();
  private requests = Promise.resolve(); // one at a time, so that the newest response is the last
  private expiry: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly core: ClientCore) {}

  /** Returns a profile as far as it is known, subscribes to it, and loads it if it is outdated. */
  get(id: string): Person | undefined {
    if (this.core.store.connection.value === "online" && Date.now() - (this.asked.get(id) ?? 0) > lifetime) this.refresh(id);
    return this.profiles.get(id);
  }

  refresh(id: string): void {
    this.asked.set(id, Date.now());
    if (this.wanted.size === 0) this.enqueue(() => this.load());
    this.wanted.add(id);
  }

  /** Returns the users whose accounts are active. It waits only briefly for unknown ones. */
  async active<T extends User>(users: readonly T[]): Promise<T[]> {
    if (users.filter((u) => !this.get(u.id)).length > 0) await Promise.race([this.requests, new Promise((done) => setTimeout(done, timeout))]);
    return users.filter((u) => !this.profiles.peek(u.id)?.inactive);
  }

  /** Takes profiles from a response. */
  add(people: readonly Person[]): void {
    const { users } = this.core.store.people;
    batch(() => {
      for (const p of people) {
        this.asked.set(p.user.id, Date.now());
        this.profiles.set(p.user.id, p);
        if (!users.has(p.user.id) || p.inactive) users.set(p.user.id, p.user);
      }
    });
    this.expire();
  }

  /** Runs after each `ready`. */
  connected(): void {
    this.enqueue(async () => {
      const { closed } = this.core;
      const { items } = await this.core.api.request<GroupList>("GET", "/groups");
      if (!closed.aborted && JSON.stringify(items) !== JSON.stringify(groups.peek())) groups.value = items;
    });
  }

  apply(n: Notice): void {
    if (n.type === "groups_changed") this.connected();
    const user = n.type === "profile_changed" ? n.user : n.type === "user_updated" ? n.id : "";
    if (this.asked.has(user)) this.refresh(user);
    // A deleted account leaves its rooms before they could hear of its new name.
    if (n.type === "member_left" && n.by !== n.user && this.core.store.people.users.has(n.user)) this.refresh(n.user);
  }

  clear(): void {
    for (const all of [this.profiles, this.asked, this.wanted]) all.clear();
    clearTimeout(this.expiry);
    groups.value = [];
  }

  private enqueue(request: () => Promise<void>): void {
    this.requests = this.requests.then(request).catch(() => undefined); // the next connection asks again
  }

  private async load(): Promise<void> {
    const { closed } = this.core;
    const all = [...this.wanted];
    this.wanted.clear();
    while (all.length > 0) {
      const ids = all.splice(0, pageSize);
      const page = await this.core.api.request<PersonList>("GET", `/people?ids=${ids.join()}`).catch(() => null);
      if (closed.aborted) return;
      for (const id of ids) if (page?.items.every((p) => p.user.id !== id)) this.profiles.delete(id); // a guest no longer shares a room with them
      if (page) this.add(page.items);
      else for (const id of ids) this.asked.delete(id);
    }
  }

  /** Removes the statuses that have ended, and waits for the next. */
  private expire(): void {
    clearTimeout(this.expiry);
    let wait = Infinity;
    for (const id of this.profiles.peekKeys()) {
      const { status_until: until, ...rest } = this.profiles.peek(id)!;
      const left = until ? Date.parse(until) - this.core.store.now() : Infinity;
      if (left <= 0) this.profiles.set(id, { ...rest, status: "" });
      else wait = Math.min(wait, left);
    }
    if (wait < Infinity) this.expiry = setTimeout(() => this.expire(), Math.min(wait, lifetime));
  }
}

export const colleaguesOf = ({ client }: { client: { core: ClientCore } }): Colleagues => client.core.part(Colleagues);
