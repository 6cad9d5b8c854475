// The user's scheduled messages and reminders. The list shares the start's `get`, and loads again after each change
// on any device, so a room shows its part without a request.

import type { LaterItem, LaterList, Notice } from "@klatch/client";
import { isTemporary, type ClientCore } from "@klatch/client/core";
import { signal } from "@preact/signals";
import { mayHaveMissed } from "./missed.ts";

const retryDelay = 15_000;

export class LaterItems {
  /** Soonest first; null until they are loaded. */
  readonly items = signal<readonly LaterItem[] | null>(null);
  readonly error = signal<unknown>(undefined);
  private stale = true;
  private loading: Promise<LaterItem[]> | undefined;
  private retry: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly core: ClientCore) {}

  /** Loads the list if it is outdated. Runs after each `ready`. */
  async refresh(): Promise<void> {
    if (!this.stale || this.loading) return;
    clearTimeout(this.retry);
    this.stale = false;
    const loading = (this.loading = this.load());
    const [result] = await Promise.allSettled([loading]);
    if (loading !== this.loading) return;
    this.loading = undefined;
    if (result.status === "fulfilled") {
      [this.items.value, this.error.value] = [result.value, undefined];
      return this.refresh(); // it may have changed meanwhile
    }
    this.error.value = result.reason;
    this.stale = true;
    if (isTemporary(result.reason)) this.retry = setTimeout(() => void (this.core.store.connection.peek() === "online" && this.refresh()), retryDelay * (1 + Math.random()));
  }

  apply(n: Notice): void {
    if (n.type !== "later_changed" && !mayHaveMissed(n)) return;
    this.stale = true;
    if (n.type !== "ready") void this.refresh();
  }

  clear(): void {
    clearTimeout(this.retry);
    this.stale = true;
    this.loading = this.error.value = undefined;
    this.items.value = null;
  }

  private async load(after = ""): Promise<LaterItem[]> {
    const { items, next } = await this.core.api.request<LaterList>("GET", `/me/later?limit=100&reminded=true${after && `&after=${after}`}`);
    return next ? [...items, ...(await this.load(next))] : items;
  }
}

export const laterOf = ({ client }: { client: { core: ClientCore } }): LaterItems => client.core.part(LaterItems);

/** Reports whether an item waits for the user, and not for its time. */
export const isDue = (item: LaterItem): boolean => Boolean(item.reminded || item.failure);
