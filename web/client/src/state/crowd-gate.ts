// Keeps an event that a crowd receives from causing a request by each of them.
//
// Such an event closes the gate, and the loads that it causes wait for the user's next action. The gate stays closed
// after the event, because a view finds out later what it lacks. A response or a more personal event opens it for new loads.

import { untracked } from "@preact/signals-core";
import type { Notice } from "../protocol/types.ts";

/** A larger room has totals instead of events for single members. */
export const largeRoom = 250;

const maxWaiting = 1000;
const maxMentioned = 20; // more are a group

/** Events that only one user's sessions receive, although they name a room. */
const personal = /^(activity|thread|seen|room_preferences|poll|link_preview)_changed/;
const serverWide = /^(groups|emoji|categories|community|retention|profile|user)_/;
/** Frequent events that show nothing new. They must not decide on the loads of the event before them. */
const neutral = /^(read$|seen|activity|thread_changed|checkpoint|typing|presence|signal|delta|poll_results|profile)/;

export class CrowdGate {
  /** Whether `run` waits. */
  closed = false;
  /** Whether the server has more accounts than a small room has members. */
  largeServer = false;
  private enabled = false;
  private me = "";
  private readonly waiting = new Map<unknown, () => unknown>();

  constructor(private readonly membersOf: (room: string) => number) {}

  /** Runs a load now, or at the next action if the gate is closed. Of the loads with one key, only the last waits. */
  run(load: () => unknown, key: unknown = load): void {
    if (this.closed) return this.defer(load, key);
    this.waiting.delete(key);
    untracked(load);
  }

  /** Runs a load at the next action. */
  defer(load: () => unknown, key: unknown = load): void {
    if (this.waiting.set(key, load).size > maxWaiting) this.release();
  }

  /** The user has acted: runs the loads that wait. */
  readonly release = (): void => {
    this.closed = false;
    for (const [key, load] of this.waiting) this.run(load, key);
  };

  /** Reports whether a crowd receives an event that is not about the user. */
  isForCrowd(n: Notice): boolean {
    const { type, id, room = type === "room_updated" && id, user = id, mentions = [] } = n as { type: string; id?: string; room?: string; user?: string; mentions?: string[] };
    if (!this.enabled || user === this.me || personal.test(type) || (mentions.length <= maxMentioned && mentions.includes(this.me))) return false;
    return room ? this.membersOf(room) > largeRoom : this.largeServer && serverWide.test(type);
  }

  /** Applies an event. `live` is false during a replay, which must not delay the loads of a page that is opening. */
  handle(n: Notice, live: boolean, apply: () => void): void {
    if (n.type === "ready") {
      this.enabled = Boolean(n.watching) && "document" in globalThis; // elsewhere nobody would act
      this.largeServer = Boolean(n.crowd);
      this.me = n.user.id;
    }
    const before = this.closed;
    this.closed = this.isForCrowd(n);
    apply();
    if (n.type === "ready") this.release();
    else if (!live || neutral.test(n.type) || (n.type === "reaction_count" && n.emoji[0] !== ":")) this.closed = before;
  }

  clear(): void {
    this.waiting.clear();
  }
}
