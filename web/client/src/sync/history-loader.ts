import { batch, signal, untracked } from "@preact/signals-core";
import { isTemporary, retryAfter } from "../protocol/errors.ts";
import type { Page } from "../protocol/types.ts";
import type { ChatStore } from "../state/chat-store.ts";
import { SignalMap } from "../state/signal-map.ts";
import type { Timeline } from "../state/timeline.ts";
import type { CoreApi, PageQuery } from "../transport/core-api.ts";
import type { Lookup } from "./lookup.ts";

const pause = 3000;

export type Loading = "newest" | "older" | "newer" | "around";

type AddPage = (t: Timeline, p: Page) => void;

/** Loads pages of messages into timelines: one request at a time for each room, with a pause after a failure. */
export class HistoryLoader {
  /** The running request of each room. */
  readonly loading = new SignalMap<Loading>();
  /** The error of each room's last request. */
  readonly errors = new SignalMap<Error>();
  /** Counts the pauses that have ended: read it to try again. */
  readonly resumed = signal(0);
  private prefetched: (() => void) | null = null;
  private readonly pauses = new Map<string, ReturnType<typeof setTimeout> | undefined>(); // by room
  private readonly running = new Map<string, Promise<void>>(); // by room

  constructor(
    private readonly store: ChatStore,
    private readonly api: CoreApi,
    private readonly lookup: Lookup,
    private readonly report: (error: unknown) => void,
  ) {}

  clear(): void {
    this.loading.clear();
    this.errors.clear();
    this.resume();
  }

  /**
   * Loads what a shown timeline lacks: at first, after a reset, and after a failure. Call it in an effect, which then
   * runs again when necessary. Returns true if nothing is missing or loading.
   */
  maintain(room: string): boolean {
    const t = this.store.timeline(room);
    void this.resumed.value;
    if (this.store.connection.value !== "online" || this.loading.get(room)) return false;
    if (t.isLive && t.wantsNewest) untracked(() => void this.newest(room));
    else if (t.isStale) untracked(() => void this.loadAround(room, t.shownAround));
    else return true;
    return false;
  }

  /** Loads the newest messages from the cache or the server, unless the timeline has them. */
  async newest(room: string): Promise<void> {
    if (!this.store.timeline(room).wantsNewest) return;
    await this.store.cache?.load(room);
    if (!this.store.timeline(room).wantsNewest) return;
    await this.load(room, "newest", {}, (t, p) => t.addNewest(p));
  }

  /** Requests the newest page before the user is known. If it arrives first, it waits for `showPrefetched`. */
  prefetch(room: string): Promise<void> {
    return this.api.messages(room).then(
      (p) => {
        this.prefetched = () => {
          this.lookup.authorsOf(p);
          this.store.timeline(room).addPrefetched(p);
        };
        if (this.store.me.peek()) this.showPrefetched();
      },
      () => undefined, // the next request reports the error
    );
  }

  showPrefetched(): void {
    this.prefetched?.();
    this.prefetched = null;
  }

  async older(room: string): Promise<void> {
    const t = this.store.timeline(room);
    const before = t.span.peek()?.from;
    if (t.hasOlder && before !== undefined) await this.load(room, "older", { before }, (now, p) => now.addBefore(before, p));
  }

  async newer(room: string): Promise<void> {
    const t = this.store.timeline(room);
    const after = t.span.peek()?.to;
    if (t.hasNewer && after !== undefined) await this.load(room, "newer", { after }, (now, p) => now.addAfter(after, p));
  }

  /** Shows the messages around one, and reports whether it exists. Waits for a running request, and survives a reset. */
  async around(room: string, id: string): Promise<boolean> {
    const t = this.store.timeline(room);
    for (let tries = 0; tries < 3 && !t.showAround(id); tries++) {
      while (this.running.has(room)) await this.running.get(room);
      const { epoch } = t;
      if (!t.showAround(id)) await this.loadAround(room, id);
      if (epoch === t.epoch) break;
    }
    return t.showAround(id);
  }

  /** Ends the pause of a room, or of all rooms. */
  resume(room?: string): void {
    for (const id of room === undefined ? this.pauses.keys() : [room]) {
      clearTimeout(this.pauses.get(id));
      this.pauses.delete(id);
    }
    this.resumed.value = this.resumed.peek() + 1;
  }

  private loadAround(room: string, around: string): Promise<void> {
    return this.load(room, "around", { around }, (t, p) => t.addAround(around, p));
  }

  private async load(room: string, kind: Loading, query: PageQuery, add: AddPage): Promise<void> {
    if (this.loading.has(room) || this.pauses.has(room)) return;
    const run = this.loadNow(room, kind, query, add);
    this.running.set(room, run);
    await run;
    if (this.running.get(room) === run) this.running.delete(room);
  }

  private async loadNow(room: string, kind: Loading, query: PageQuery, add: AddPage): Promise<void> {
    this.loading.set(room, kind);
    const me = this.store.myId;
    const t = this.store.timeline(room);
    const { epoch } = t;
    try {
      const page = await this.api.messages(room, query);
      if (me !== this.store.myId) return;
      batch(() => {
        this.lookup.authorsOf(page);
        this.errors.delete(room);
        if (t.epoch === epoch) add(t, page);
      });
    } catch (e) {
      if (me !== this.store.myId) return;
      // A room that is gone waits until the user joins it, or for the next connection.
      const gone = !isTemporary(e) && !this.store.rooms.peek(room);
      this.pauses.set(room, gone ? undefined : setTimeout(() => this.resume(room), Math.max(pause, retryAfter(e))));
      this.errors.set(room, e as Error);
      this.report(e);
    } finally {
      this.loading.delete(room);
    }
    if (t.epoch !== epoch && this.store.rooms.peek(room)) await this.newest(room);
  }
}
