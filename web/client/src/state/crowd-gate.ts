// The one queue of the loads that a crowd would otherwise make at the same moment.
//
// An event that a crowd receives closes the gate for a moment, because a view finds out later what it lacks. Loads then
// wait for this client's turn, which comes at a random time within a period that grows with the crowd. So a crowd of any
// size sends a few hundred frames a second at most. A user who acts does not wait.
//
// `Screen` passes the reads of the page and the widget through the gate, so their features need not know it.

import { untracked } from "@preact/signals-core";
import type { Notice } from "../protocol/types.ts";

/** A larger room has totals instead of events for single members. */
export const largeRoom = 250;

const periodPerMember = 3; // ms
const closedFor = 2000;
const openFor = 1000; // after an action or a turn, whose loads may need a timer or a script first
/** The server does not tell its size, so the user's largest room stands for it. */
const serverSize = { least: 800, withoutLargeRoom: 10_000 };
const maxWaiting = 1000;
const maxMentioned = 20; // more are a group

/** Events that only one user's sessions receive, although they name a room. */
const personal = /^(activity|thread|seen|room_preferences|poll|link_preview)_changed/;
const serverWide = /^(groups|emoji|categories|community|retention|profile|user)_/;
/** Frequent events that show nothing new. They must not decide on the loads of the event before them. */
const neutral = /^(read$|seen|activity|thread_changed|checkpoint|typing|presence|signal|delta|poll_results|ask_reminded|profile|user_)/;

export class CrowdGate {
  /** Whether the server has more accounts than a small room has members. */
  largeServer = false;
  private enabled = false;
  private me = "";
  private closedUntil = 0; // by performance.now, like the next three
  private openUntil = 0;
  private lastTurn = -Infinity;
  private deadline = 0; // of the next turn. It counts from the event, so that a load's own delay does not add to it
  private period = 0; // of the latest crowd
  private turn: ReturnType<typeof setTimeout> | undefined;
  private readonly waiting = new Map<unknown, () => unknown>();

  constructor(
    private readonly membersOf: (room: string) => number,
    private readonly largestRoom: () => number,
  ) {}

  /** Whether `run` waits. */
  get closed(): boolean {
    return performance.now() < this.closedUntil;
  }

  set closed(closed: boolean) {
    this.closedUntil = closed ? Infinity : 0;
  }

  /** Runs a load now, or queues it if the gate is closed. */
  run(load: () => unknown, key: unknown = load): void {
    if (this.closed) return this.queue(load, key);
    this.waiting.delete(key);
    untracked(load);
  }

  /** Runs a load at the next turn or action. Of the loads with one key, only the last waits. */
  queue(load: () => unknown, key: unknown = load): void {
    if (this.waiting.set(key, load).size > maxWaiting) return this.open();
    if (this.closedUntil === Infinity) return; // until `ready`
    const now = performance.now();
    const left = Math.max(0, this.deadline - now);
    this.turn ??= setTimeout(() => {
      this.lastTurn = performance.now();
      this.open();
    }, Math.max(Math.random() * left, Math.min(left, this.lastTurn + this.period - now)));
  }

  /** The user has acted: runs all that waits. */
  readonly release = (): void => this.open();

  /** Lets new loads pass, such as that of a tooltip. */
  readonly admit = (): void => {
    if (this.closedUntil < Infinity) this.closedUntil = 0;
  };

  private open(): void {
    clearTimeout(this.turn);
    this.turn = undefined;
    this.closed = false;
    this.openUntil = performance.now() + openFor;
    for (const [key, load] of [...this.waiting]) this.run(load, key);
  }

  /** Reports whether a crowd receives an event that is not about the user. */
  isForCrowd(n: Notice): boolean {
    return this.audienceOf(n) > largeRoom;
  }

  private audienceOf(n: Notice): number {
    const { type, id, room = type === "room_updated" && id, user = id, mentions = [] } = n as { type: string; id?: string; room?: string; user?: string; mentions?: string[] };
    if (!this.enabled || user === this.me || personal.test(type) || (mentions.length <= maxMentioned && mentions.includes(this.me))) return 1;
    if (room) return this.membersOf(room);
    if (!this.largeServer || !serverWide.test(type)) return 1;
    const largest = this.largestRoom();
    return largest > largeRoom ? Math.max(largest, serverSize.least) : serverSize.withoutLargeRoom;
  }

  /** Applies an event. `live` is false during a replay, which must not delay the loads of a page that is opening. */
  handle(n: Notice, live: boolean, apply: () => void): void {
    if (n.type === "ready") {
      this.enabled = Boolean(n.watching) && "document" in globalThis; // a program has no screen
      this.largeServer = Boolean(n.crowd);
      this.me = n.user.id;
    }
    const [before, deadline, audience, now] = [this.closedUntil, this.deadline, this.audienceOf(n), performance.now()];
    const crowd = Math.max(audience, this.membersOf((n as { room?: string }).room ?? "")); // a personal event may follow from one to the room
    if (crowd > largeRoom) {
      this.period = Math.max(crowd * periodPerMember, deadline - now);
      this.deadline = now + this.period;
    }
    this.closedUntil = audience > largeRoom && now >= this.openUntil ? now + closedFor : 0;
    apply();
    if (neutral.test(n.type) && serverWide.test(n.type)) this.deadline = deadline;
    if (n.type === "ready") this.release();
    else if (!live || neutral.test(n.type) || (n.type === "reaction_count" && n.emoji[0] !== ":")) this.closedUntil = before;
  }

  clear(): void {
    this.waiting.clear();
    this.open();
  }
}
