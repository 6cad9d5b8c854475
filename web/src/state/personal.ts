// What only the user sees, on all their devices: which messages are saved, and the pause of notifications.

import type { Notice, Pause, SavedList } from "@klatch/client";
import type { ClientCore } from "@klatch/client/core";
import { signal } from "@preact/signals";
import { mayHaveMissed } from "./missed.ts";

export class Personal {
  readonly saved = signal<readonly string[]>([]);
  /** The end of the pause; "" if there is none. */
  readonly pausedUntil = signal("");
  /** While a load is under way: the events since it began, which its responses must not undo. */
  private meanwhile: Notice[] | null = null;
  private stale = true;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly core: ClientCore) {}

  /** Runs after each `ready`. */
  async connected(): Promise<void> {
    if (!this.stale) return;
    const { request } = this.core.api;
    const events: Notice[] = (this.meanwhile = []);
    const [list, pause] = await Promise.all([request<SavedList>("GET", "/me/saved?limit=1"), request<Pause>("GET", "/me/pause")]).catch(() => []);
    if (events !== this.meanwhile) return;
    this.meanwhile = null;
    this.stale = !list;
    if (list) this.saved.value = list.ids;
    if (pause) this.setPause(pause.until);
    for (const n of events) this.apply(n);
  }

  apply(n: Notice): void {
    this.stale ||= mayHaveMissed(n);
    if (n.type === "reset") void this.connected();
    if (n.type === "pause_changed") this.setPause(n.until);
    else if (n.type === "saved_changed") this.saved.value = [...this.saved.peek().filter((id) => id !== n.id), ...(n.saved ? [n.id] : [])];
    else return;
    this.meanwhile?.push(n);
  }

  clear(): void {
    this.meanwhile = null;
    this.saved.value = [];
    this.setPause();
  }

  private setPause(until = ""): void {
    const left = Date.parse(until) - this.core.store.now();
    clearTimeout(this.timer);
    this.pausedUntil.value = left > 0 ? until : "";
    if (left > 0) this.timer = setTimeout(() => this.setPause(until), Math.min(left, 10_000)); // timers stop while a device sleeps
  }
}

export const personalOf = ({ client }: { client: { core: ClientCore } }): Personal => client.core.part(Personal);
