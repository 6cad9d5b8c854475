// The users who are typing. Each event counts for a few seconds.

import { SignalMap } from "./signal-map.ts";

const holdsFor = 5000;
const roundTrip = 500;

export interface Typists {
  /** Their ids. Empty in rooms of more than 250 members, which report only the count. */
  readonly users: readonly string[];
  readonly count: number;
}

const nobody: Typists = { users: [], count: 0 };

export class Typing {
  private readonly rooms = new SignalMap<Typists>();
  private readonly timers = new Map<string, ReturnType<typeof setTimeout>>();
  private own = { room: "", until: 0 };

  of(room: string): Typists {
    return this.rooms.get(room) ?? nobody;
  }

  started(room: string, user: string): void {
    const users = this.peek(room).users.filter((u) => u !== user);
    this.rooms.set(room, { users: [...users, user], count: users.length + 1 });
    this.later(`${room} ${user}`, () => this.stopped(room, user));
  }

  /** Notes that the user is typing, whom a large room's total then includes. */
  sent(room: string): void {
    this.own = { room, until: Date.now() + holdsFor + roundTrip };
  }

  counted(room: string, total: number): void {
    const count = total > 0 && this.own.room === room && Date.now() < this.own.until ? total - 1 : total;
    this.rooms.set(room, { users: [], count });
    this.later(room, () => this.rooms.set(room, nobody));
  }

  stopped(room: string, user: string): void {
    this.forget(`${room} ${user}`);
    const users = this.peek(room).users;
    if (!users.includes(user)) return;
    const left = users.filter((u) => u !== user);
    this.rooms.set(room, { users: left, count: left.length });
  }

  clear(): void {
    for (const key of [...this.timers.keys()]) this.forget(key);
    this.rooms.clear();
  }

  private peek(room: string): Typists {
    return this.rooms.peek(room) ?? nobody;
  }

  private later(key: string, then: () => void): void {
    this.forget(key);
    this.timers.set(key, setTimeout(then, holdsFor));
  }

  private forget(key: string): void {
    clearTimeout(this.timers.get(key));
    this.timers.delete(key);
  }
}
