// The newcomers that a moderator is looking at, and those that they have selected.
//
// The list is a snapshot. It changes only when the moderator asks for that or has acted, so no row moves under a
// finger, and nobody is selected who was not listed. Polling only counts what a refresh would bring.

import type { Newcomer, NewcomerList, NewcomerStatus } from "@klatch/client";
import { batch, signal } from "@preact/signals";

/** Reads a page of the list. */
export type ReadPage = (after: string) => Promise<NewcomerList>;

/** The most accounts in a page, and in a decision. */
export const mostPerRequest = 200;
const loadedAtOnce = 1000;
const hour = 3_600_000;

/**
 * How long ago an account joined or first posted. Each period has its own "select all": an account that never posts stays
 * a newcomer, so one for the whole list would add years of readers to a raid.
 */
export const periods = ["hour", "day", "earlier"] as const;
export type Period = (typeof periods)[number];

export interface Snapshot {
  all: Newcomer[];
  byPeriod: Record<Period, Newcomer[]>;
  hasMore: boolean;
  wait: number; // in seconds
}

function periodOf(n: Newcomer, now: number): Period {
  const age = now - Date.parse(n.first_post?.at ?? n.joined_at);
  if (age < hour) return "hour";
  return age < 24 * hour ? "day" : "earlier";
}

/** Returns what a moderator judges an account by. */
const evidence = ({ user, first_post: post }: Newcomer): string => `${user.id} ${post?.id} ${post?.body}`;

export class NewcomerReview {
  readonly snapshot = signal<Snapshot | null>(null);
  /** The latest, unlike the snapshot. */
  readonly status = signal<NewcomerStatus | null>(null);
  readonly selected = signal<ReadonlySet<string>>(new Set());
  /** How many of the newest accounts a refresh would add or change. */
  readonly news = signal(0);
  private wanted = loadedAtOnce;
  private turn = 0; // rises with each change that outdates a poll

  constructor(
    private readonly read: ReadPage,
    private readonly now: () => number,
  ) {}

  /** Replaces the snapshot. An account stays selected unless it has written a first post since, or changed that. */
  async refresh(): Promise<void> {
    const { items, next, status } = await this.readAll();
    const before = new Map(this.snapshot.peek()?.all.map((n) => [n.user.id, n]));
    const kept = items.filter((n) => this.selected.peek().has(n.user.id) && (n.first_post?.deleted || evidence(n) === evidence(before.get(n.user.id)!)));
    const byPeriod: Snapshot["byPeriod"] = { hour: [], day: [], earlier: [] };
    for (const n of items) byPeriod[periodOf(n, this.now())].push(n);
    batch(() => {
      this.snapshot.value = { all: items, byPeriod, hasMore: next !== null, wait: status.wait_s };
      this.selected.value = new Set(kept.map((n) => n.user.id));
      this.news.value = 0;
      this.setStatus(status);
    });
  }

  showMore(): Promise<void> {
    this.wanted += loadedAtOnce;
    return this.refresh();
  }

  /** Updates the status and the number of news. */
  async poll(): Promise<void> {
    const turn = this.turn;
    const { items, status } = await this.read("");
    if (turn !== this.turn) return;
    const shown = new Set(this.snapshot.peek()?.all.map(evidence));
    this.news.value = items.filter((n) => !shown.has(evidence(n))).length;
    this.status.value = status;
  }

  setStatus(status: NewcomerStatus): void {
    this.turn++;
    this.status.value = status;
  }

  select(some: readonly Newcomer[], on: boolean): void {
    const ids = new Set(this.selected.peek());
    for (const { user } of some) {
      if (on) ids.add(user.id);
      else ids.delete(user.id);
    }
    this.selected.value = ids;
  }

  /** Returns the selected accounts as they are now, without those that somebody else has trusted or removed. */
  async current(): Promise<Newcomer[]> {
    const missing = new Set(this.selected.peek());
    const found: Newcomer[] = [];
    // IDs sort by time, so the pages after the oldest of them have none.
    const oldest = [...missing].sort()[0] ?? "";
    for (let after: string | null = ""; after !== null && missing.size > 0; ) {
      const page = await this.read(after);
      found.push(...page.items.filter((n) => missing.delete(n.user.id)));
      after = page.items.some((n) => n.user.id < oldest) ? null : page.next;
    }
    return found;
  }

  private async readAll(): Promise<NewcomerList> {
    let list = await this.read("");
    while (list.next !== null && list.items.length < this.wanted) {
      const page = await this.read(list.next);
      list = { ...page, items: [...list.items, ...page.items] };
    }
    return list;
  }
}

/** Groups accounts by the text of their first post. The rarest come first, because an honest newcomer would be among them. */
export function byFirstPost(some: readonly Newcomer[], textOf: (n: Newcomer) => string): [text: string, authors: Newcomer[]][] {
  const groups = new Map<string, Newcomer[]>();
  for (const n of some) groups.set(textOf(n), [...(groups.get(textOf(n)) ?? []), n]);
  return [...groups].sort((a, b) => a[1].length - b[1].length);
}
