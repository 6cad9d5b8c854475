// Brings pages of messages: one request at a time for each room, and after a failure a pause.

import { signal } from "@preact/signals";
import { errorText } from "../state/error-text.ts";
import { Keyed } from "../store/keyed.ts";
import type { Store } from "../store/store.ts";
import type { Timeline } from "../store/timeline.ts";
import { api, type Place } from "../wire/api.ts";
import { OfflineError, ServerError } from "../wire/errors.ts";
import type { Page } from "../wire/types.ts";
import type { Missing } from "./missing.ts";

const pause = 3000;

export type Loading = "newest" | "older" | "newer" | "around";

export class Pager {
  readonly loading = new Keyed<Loading>();
  /** Counts the ends of pauses: who could not load may try again. */
  readonly resumed = signal(0);
  /** Brings what is kept of a room, if there is something. */
  kept: (room: string) => Promise<void> | undefined = () => undefined;
  private held: () => void = () => undefined;
  private readonly pauses = new Map<string, number>(); // room to when it may be asked again
  private readonly running = new Map<string, Promise<void>>(); // by room

  constructor(
    private readonly store: Store,
    private readonly missing: Missing,
    private readonly report: (message: string) => void,
  ) {}

  clear(): void {
    this.loading.clear();
    this.pauses.clear();
  }

  async newest(room: string): Promise<void> {
    if (!this.store.timeline(room).wantsNewest) return;
    await this.kept(room);
    if (!this.store.timeline(room).wantsNewest) return;
    await this.load(room, "newest", { kind: "newest" }, (t, p) => t.addNewest(p));
  }

  /** Asks for a page before it is known who asks; it is shown when release is called, or when it comes. */
  ahead(room: string): Promise<void> {
    const show = (p: Page): void => {
      this.missing.know(p);
      this.store.timeline(room).addAhead(p);
    };
    return api.page(room, { kind: "newest" }).then(
      (p) => {
        if (this.store.me.peek()) show(p);
        else this.held = () => show(p);
      },
      () => undefined, // the room says why, when it is asked for again
    );
  }

  release(): void {
    this.held();
    this.held = () => undefined;
  }

  async older(room: string): Promise<void> {
    const t = this.store.timeline(room);
    const id = t.span.peek()?.from;
    if (!t.hasOlder || id === undefined) return;
    await this.load(room, "older", { kind: "before", id }, (now, p) => now.addBefore(id, p));
  }

  async newer(room: string): Promise<void> {
    const t = this.store.timeline(room);
    const id = t.span.peek()?.to;
    if (!t.hasNewer || id === undefined) return;
    await this.load(room, "newer", { kind: "after", id }, (now, p) => now.addAfter(id, p));
  }

  /**
   * Shows the stretch around a message; tells whether there is one. Another page may be on its way, as after a sign-in,
   * and what comes from before a reset is not taken: then it is asked for once more.
   */
  async around(room: string, id: string): Promise<boolean> {
    const t = this.store.timeline(room);
    for (let tries = 0; tries < 3 && !t.showAround(id); tries++) {
      while (this.running.has(room)) await this.running.get(room);
      const { epoch } = t;
      if (!t.showAround(id)) await this.load(room, "around", { kind: "around", id }, (now, p) => now.addAround(id, p));
      if (epoch === t.epoch) break;
    }
    return t.showAround(id);
  }

  /** Loads anew what is shown of a stretch that is not the newest, after a reset. */
  async again(room: string): Promise<void> {
    const id = this.store.timeline(room).shownAround;
    await this.load(room, "around", { kind: "around", id }, (now, p) => now.addAround(id, p));
  }

  private async load(room: string, kind: Loading, place: Place, add: (t: Timeline, p: Page) => void): Promise<void> {
    if (this.loading.has(room) || (this.pauses.get(room) ?? 0) > Date.now()) return;
    const run = this.loadNow(room, kind, place, add);
    this.running.set(room, run);
    await run;
    if (this.running.get(room) === run) this.running.delete(room);
  }

  private async loadNow(room: string, kind: Loading, place: Place, add: (t: Timeline, p: Page) => void): Promise<void> {
    this.loading.set(room, kind);
    const t = this.store.timeline(room);
    const { epoch } = t;
    try {
      const page = await api.page(room, place);
      this.missing.know(page);
      if (t.epoch === epoch) add(t, page);
    } catch (e) {
      this.failed(room, e);
    } finally {
      this.loading.delete(room);
    }
    if (t.epoch !== epoch && this.store.rooms.peek(room)) await this.newest(room);
  }

  private failed(room: string, e: unknown): void {
    const wait = e instanceof ServerError ? e.retryAfterMs : 0;
    const ms = Math.max(pause, wait);
    this.pauses.set(room, Date.now() + ms);
    setTimeout(() => this.resume(room), ms);
    if (!(e instanceof OfflineError)) this.report(errorText(e));
  }

  /** A pause is over; all are when the network is back. */
  resume(room?: string): void {
    if (room === undefined) this.pauses.clear();
    else this.pauses.delete(room);
    this.resumed.value++;
  }
}
