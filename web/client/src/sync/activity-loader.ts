// Keeps the user's mentions, followed threads and unread replies current.
//
// The server derives all of them, so the client does not count: an event that concerns the user makes the list
// outdated, and the loader requests it again, at most once a second. Only a mention outside a thread is added without a
// request, because @room concerns everybody at once. Events that arrive during a request are applied again after it.
// On a large server a `brief` loader also counts replies itself (reply-counter.ts), and applies the user's own replies
// and markers (own-activity.ts).
//
// The requests are frames. REST may reach another node, which may not have the event yet. And the user's markers go
// first on the same connection, so a response never counts what they have read.

import { batch, computed, effect, signal, type ReadonlySignal } from "@preact/signals-core";
import type { ClientCore } from "../client-core.ts";
import type { Part } from "../part.ts";
import { isTemporary, OfflineError, retryAfter } from "../protocol/errors.ts";
import type { ActivityAck, ActivityEntry, Message, Notice, Room, ThreadState } from "../protocol/types.ts";
import { activityKey, entryOf, holds, isOutdatedBy, itemsAfter, lacksUnread, noActivity, viewOf, withoutText, type ActivityList } from "../state/activity.ts";
import { largeRoom } from "../state/crowd-gate.ts";
import { afterMarker, afterReply } from "../state/own-activity.ts";
import { ReplyCounter } from "../state/reply-counter.ts";
import { latest } from "../state/seen-ranges.ts";
import { SignalMap } from "../state/signal-map.ts";
import { timelineKey } from "../state/timeline-key.ts";
import { shallowEqual } from "../store.ts";
import { messagePath } from "../transport/core-api.ts";
import { Deferred } from "./deferred.ts";

const pageSize = 50;
const maxAutomatic = 200; // entries that are loaded to find unread ones
const extraPages = 4; // of one attempt: pages of long messages are short, and each counts towards the rate limit
const coalesceFor = 100;
const interval = 1000;
const maxSpread = 5000; // of the requests after @room in a thread, an edit or a deletion: a millisecond for each member
const retryDelay = 3000;
const markersAtOnce = 10; // half of the default rate limit

interface Marker {
  readonly reply: string;
  /** A crowd may be sending it, so the list is not requested again at once. */
  readonly byCrowd: boolean;
  readonly stored: Deferred<void>;
}

export class ActivityLoader implements Part {
  /** Whether a response has arrived. */
  readonly loaded = signal(false);
  readonly loadingMore = signal(false);
  /** The error of the last request. */
  readonly error = signal<Error | undefined>(undefined);
  /** Newest first. */
  readonly entries: ReadonlySignal<readonly ActivityEntry[]>;
  /** The number of loaded entries that are unread. A mention that is also its thread's last reply counts once. */
  readonly unread = computed(() => new Set(this.entries.value.filter((e) => e.unread).map((e) => e.message.id)).size);
  /** The messages that waited for the user's answer at the last response. */
  readonly asks = signal<readonly Message[]>([]);
  readonly hasMore = computed(() => this.list.value.next !== null);
  /** On a large server, loads few entries beyond the unread ones until `more` is called, and a root may have only its id. */
  brief = false;
  /** `Reading` sets it: see `LocalMarkers.marked`. */
  readonly isMarked = signal<(room: string, id: string) => boolean>(() => false);
  /** `Reading` sets it: see `LocalMarkers.seen`. */
  readonly isSeen = signal<(room: string, id: string) => boolean>(() => false);
  /** `Reading` sets it: see `LocalMarkers.anticipated`. */
  readonly isAnticipated = signal<(room: string, root: string) => boolean>(() => false);

  private readonly list = signal(noActivity);
  private readonly states = new SignalMap<ThreadState>(); // by root: what the entries say
  private readonly watchedStates = new SignalMap<ThreadState>(); // by root: of watched threads without an entry
  private readonly read = new SignalMap<string>(); // by root: the markers of this device
  private readonly unsent = new Map<string, Marker>(); // by root
  private readonly watchers = new Set<{ room: string; root: string }>(); // both "" for the list alone
  private readonly counter = new ReplyCounter((root) => this.read.peek(root) ?? "");
  private readonly rewound = new Set<string>(); // roots that were marked as unread: only the server counts from a mark
  private readonly joining = new Set<string>(); // roots that the user follows as soon as their reply is stored
  private roomMarkers = new Map<string, string>(); // as of the request for the list
  private size = pageSize; // how many entries are wanted
  private outdated = true;
  private deferred = false; // it is outdated, and waits for its turn
  private resuming = false; // the list is from before a resume, whose replay has had no reply so far
  private previous: Notice | undefined;
  private during: Notice[] | null = null; // the events since the running request began
  private generation = 0; // counts calls of `clear`
  private timer: ReturnType<typeof setTimeout> | undefined;
  private queue = Promise.resolve();
  private notBefore = 0; // of the next request, by performance.now

  constructor(private readonly core: ClientCore) {
    const blocked = computed(() => [...core.store.blocked.value].sort().join());
    blocked.subscribe(() => this.invalidate());
    const { rooms } = core.store;
    const markers = { room: (id: string) => (this.isListed(rooms.get(id)) ? rooms.get(id)!.last_read : undefined), thread: (root: string) => this.read.get(root) ?? "" };
    const entries = (this.entries = signal<readonly ActivityEntry[]>([]));
    effect(() => {
      const view = viewOf(this.list.value, { ...markers, marked: this.isMarked.value, seen: this.isSeen.value, anticipated: this.isAnticipated.value });
      if (!shallowEqual(entries.peek(), view.entries)) entries.value = view.entries;
      for (const root of this.states.peekKeys()) if (!view.threads.has(root)) this.states.delete(root);
      for (const [root, state] of view.threads) if (!shallowEqual(this.states.peek(root), state)) this.states.set(root, state);
      if (this.loaded.value) rooms.setThreadCounts(view.counts); // until then, those of a cache stay
      if (this.loaded.value && view.entries.some((e) => !this.counter.threadOnly.has(e) && this.mayBeReadInRoom(e))) this.invalidate();
    });
  }

  /** Keeps the list and the rooms' counts current until the returned function is called. */
  watch(): () => void {
    return this.watchThread("", "");
  }

  /** Like `watch`, and also loads the state of a thread that has no entry. */
  watchThread(room: string, root: string): () => void {
    const watcher = { room, root };
    this.watchers.add(watcher);
    this.schedule(0);
    return () => {
      this.watchers.delete(watcher);
      if (!this.isWatched(root)) this.watchedStates.delete(root);
    };
  }

  /** Returns the state of a thread that has an entry, an unread mention or a watcher, and subscribes the running effect to it. */
  stateOf(root: string): ThreadState | undefined {
    const [listed, watched] = [this.states.get(root), this.watchedStates.get(root)];
    return listed ?? watched;
  }

  /** Whether the list reflects all events so far. */
  get isCurrent(): boolean {
    void this.list.value; // an effect runs again with each response
    return !this.outdated && !this.deferred && !this.during;
  }

  /** Returns the id up to which a thread is read, if that is known. A mark takes the place of the server's marker. */
  markerOf(root: string, mark?: string): string | undefined {
    const state = this.states.get(root)?.following ? this.states.get(root) : this.watchedStates.get(root);
    return state && latest(root, this.read.get(root), mark ?? state.last_read);
  }

  /** Moves this device's marker of a thread back to a mark. One that is not stored yet stays, unless `force`. */
  rewind(root: string, mark: string, force = false): void {
    this.rewound.add(root);
    if (this.unsent.has(root) && !force) return;
    this.unsent.get(root)?.stored.resolve();
    this.unsent.delete(root);
    this.read.set(root, mark);
  }

  /** Follows a thread, or stops following it. */
  async follow(room: string, root: string, on = true): Promise<void> {
    await this.core.write({ type: "follow", id: root, ...(!on && { remove: true }) }, () => this.core.api.request(on ? "PUT" : "DELETE", `${messagePath(room, root)}/follow`));
    const list = this.list.peek();
    batch(() => {
      if (this.isWatched(root)) this.watchedStates.set(root, { ...this.stateOf(root), unread: 0, mentions: 0, following: on });
      if (!on) this.list.value = { ...list, items: list.items.filter((e) => e.root?.id !== root) };
    });
    if (!on || !this.canCount || !entryOf(list, root)) this.invalidate();
  }

  /** Follows a thread once the user's reply to it is stored, even if they had stopped following it. */
  async followAfter(room: string, root: string, sent: Promise<unknown>): Promise<void> {
    const isNew = !this.stateOf(root)?.following;
    if (isNew) this.joining.add(root);
    try {
      const isStored = await sent.then(() => true, () => false);
      if (isStored && (isNew || !this.stateOf(root)?.following)) await this.follow(room, root);
    } catch (e) {
      this.invalidate();
      throw e;
    } finally {
      this.joining.delete(root);
    }
  }

  /**
   * Marks a thread as read up to a reply: at once here, and soon on the server. It may be called as often as you like,
   * also offline. Resolves when the marker is stored or refused, or the client is closed.
   */
  readThread(room: string, root: string, reply: string): Promise<void> {
    const stored = this.unsent.get(root)?.stored;
    const marker = this.read.peek(root) ?? (this.states.peek(root) ?? this.watchedStates.peek(root))?.last_read ?? root;
    if (reply <= marker || !this.core.store.rooms.peek(room)?.role) return stored?.promise ?? Promise.resolve();
    this.unsent.set(root, { reply, byCrowd: this.core.store.gate.closed, stored: stored ?? new Deferred() });
    this.read.set(root, reply);
    this.schedule(coalesceFor);
    return this.unsent.get(root)!.stored.promise;
  }

  /** Marks an entry as read. For a mention outside a thread that moves the room's marker. */
  readEntry({ message: m }: ActivityEntry): void {
    if (m.reply_to) void this.readThread(m.room, m.reply_to, m.id);
    else this.core.markRead(m.room, m.id);
  }

  /** Loads the next page. It never rejects. */
  async more(): Promise<void> {
    if (this.loadingMore.peek() || !this.hasMore.peek()) return;
    this.loadingMore.value = true;
    this.size = this.list.peek().items.length + pageSize;
    await this.enqueue();
    this.loadingMore.value = false;
  }

  /** Lets later requests be as short as before `more`. */
  shrink(): void {
    this.size = pageSize;
  }

  flush(): void {
    for (const { reply } of this.unsent.values()) this.core.connection.send({ type: "read_thread", id: reply });
  }

  clear(): void {
    clearTimeout(this.timer);
    this.generation++;
    this.timer = this.error.value = undefined;
    this.during = null;
    this.outdated = true;
    this.size = pageSize;
    this.loaded.value = false;
    this.list.value = noActivity;
    this.asks.value = [];
    for (const { stored } of this.unsent.values()) stored.resolve();
    for (const part of [this.watchedStates, this.read, this.unsent, this.counter, this.rewound, this.joining]) part.clear();
  }

  /** `again` says that the list may have the event already. */
  apply(n: Notice, again = false): void {
    const { myId, rooms, blocked, gate } = this.core.store;
    const { previous } = this;
    const list = this.list.peek();
    this.previous = n;
    this.during?.push(n);
    if ((n.type === "message" || (n.type === "message_edited" && !holds(list, n.id))) && blocked.peek().has(n.user)) return;
    if (!again && this.count(n, previous)) return;
    if (n.type === "ready") this.resuming = n.resumed && n.watching === true;
    if (this.resuming && n.type === "message" && n.reply_to && !this.core.store.live.peek()) {
      // A replay lacks `activity_changed`, so the user may follow this thread.
      this.resuming = false;
      this.outdated = true;
      this.schedule(coalesceFor);
    } else if (this.resuming && n.type === "ready") this.schedule(0);
    else if (this.canWait(n)) this.defer();
    else if (n.type === "room_updated") this.roomUpdated(n);
    else if (isOutdatedBy(list, n, previous, myId) || this.repairsMarker(n)) {
      const mayConcernAll = (n.type === "message" && n.everyone) || n.type === "message_edited" || n.type === "message_deleted";
      const spread = mayConcernAll && n.user !== myId ? Math.min(rooms.peek(n.room)?.members ?? 0, maxSpread) : 0;
      this.invalidate(coalesceFor + Math.random() * spread);
    }
    const items = !this.loaded.peek() ? list.items : n.type === "message_deleted" && gate.closed ? withoutText(list, n.id) : itemsAfter(list, n, myId);
    if (items === list.items) return;
    this.list.value = { ...list, items };
    if (items.length > maxAutomatic + this.size) this.invalidate();
  }

  /** The server lists archived rooms only for a client that loads all of them. */
  private isListed(r: Room | undefined): boolean {
    return Boolean(r?.role) && !(r!.archived && this.core.archived);
  }

  /** A room that is open again brings its entries back. One that is archived takes those of watched threads along. */
  private roomUpdated({ id, archived }: Pick<Room, "id" | "archived">): void {
    if (!this.core.archived || this.core.store.rooms.peek(id)?.role === "") return;
    if (archived) this.schedule(coalesceFor);
    else if (!this.roomMarkers.has(id)) this.invalidate();
  }

  private get canCount(): boolean {
    const { gate, live } = this.core.store;
    return this.brief && gate.largeServer && live.peek() && !this.outdated && !this.during;
  }

  /** Counts a reply without a request, and reports whether that was all that the event needs. */
  private count(n: Notice, previous: Notice | undefined): boolean {
    const { myId, rooms } = this.core.store;
    if (!this.canCount) return false;
    const before = this.list.peek();
    if (n.type === "thread_changed") return n.last_read ? this.countMarker(n.id, n.last_read) : Boolean(n.following && entryOf(before, n.id));
    if (n.type === "message" && n.reply_to && n.user === myId && !n.deleted) return this.countOwnReply(n, n.reply_to);
    const list = this.counter.apply(before, n, previous, myId);
    if (!list) return false;
    // A new entry may have older unread replies on a later page.
    if (list.items.length > before.items.length && (list.items.length > maxAutomatic + this.size || lacksUnread(before, rooms.joined.peek()))) return false;
    this.list.value = list;
    return n.type !== "message" || !isOutdatedBy(list, n, previous, myId);
  }

  private countOwnReply(reply: Message, root: string): boolean {
    const [before, state] = [this.list.peek(), this.watchedStates.peek(root)];
    const follows = entryOf(before, root) !== undefined || state?.following === true || this.joining.has(root);
    return follows && before.items.length < maxAutomatic + this.size && this.take(root, afterReply(before, reply, this.core.store.quoted(reply.room, root), state));
  }

  private countMarker(root: string, marker: string): boolean {
    const state = this.watchedStates.peek(root);
    const isCounted = this.take(root, afterMarker(this.list.peek(), root, marker, state, (e) => this.isThreadOnly(e)));
    if (isCounted && state) this.watchedStates.set(root, { ...state, last_read: latest(state.last_read, marker) });
    return isCounted;
  }

  /** Takes the list after the user's action in a thread, and reports whether it can be trusted. */
  private take(root: string, list: ActivityList | undefined): boolean {
    if (!list || !this.canCount || this.deferred || this.rewound.has(root)) return false;
    this.list.value = list;
    return true;
  }

  /** Reports whether all unread replies of an entry are known to be in their thread only. */
  private isThreadOnly(e: ActivityEntry): boolean {
    if (this.counter.threadOnly.has(e)) return true;
    const { store } = this.core;
    const key = timelineKey(e.message.room, e.message.reply_to);
    const t = store.timelineKeys().includes(key) && store.timeline(key);
    const shown = t && !t.isStale ? t.rows.peek().map((row) => row.shown.peek().message) : [e.message];
    const unread = shown.filter((m) => m.id && m.id <= e.message.id && !m.deleted && !store.blocked.peek().has(m.user)).slice(-e.state!.unread);
    return unread.length === e.state!.unread && unread.at(-1)?.id === e.message.id && unread.every((m) => m.thread_only);
  }

  /** Reports whether an event is the user's own, but follows from a reply to a crowd and changes only a count. */
  private canWait(n: Notice): boolean {
    if ((n.type !== "thread_changed" && n.type !== "activity_changed") || !this.core.store.gate.isForCrowd({ type: "thread_updated", room: n.room, id: n.id })) return false;
    if (n.type === "thread_changed") return this.deferred && n.last_read !== undefined && n.last_read <= (this.read.peek(n.id) ?? "");
    return n.crowd ?? this.entries.peek().some((e) => e.unread && e.root?.id === n.id && (e.root.thread?.replies ?? 0) > largeRoom);
  }

  private defer(): void {
    this.deferred = true;
    this.core.store.gate.queue(() => this.deferred && this.invalidate(), this);
  }

  /** Reading a room also reads the replies that it shows, and only the server knows which those are. */
  private mayBeReadInRoom({ kind, unread, message: m }: ActivityEntry): boolean {
    const before = this.roomMarkers.get(m.room) ?? "";
    return kind === "thread" && unread && m.id > before && this.core.store.rooms.peek(m.room)!.last_read > before;
  }

  /** Reports whether the server has only now received a marker that this device already had at the last request. */
  private repairsMarker(n: Notice): boolean {
    if (n.type !== "read" || n.user !== this.core.store.myId || n.id > (this.roomMarkers.get(n.room) ?? "")) return false;
    return this.entries.peek().some((e) => e.kind === "thread" && e.unread && e.message.room === n.room);
  }

  /** Requests the list again soon. */
  invalidate(delay = coalesceFor): void {
    if (this.core.store.gate.closed) return this.defer();
    this.outdated = true;
    this.schedule(delay);
  }

  private schedule(delay: number): void {
    if (this.watchers.size + this.unsent.size === 0) return;
    const run = (): void => {
      const rest = this.notBefore - performance.now();
      this.timer = rest > 0 ? setTimeout(run, rest) : undefined;
      if (rest <= 0) void this.enqueue();
    };
    this.timer ??= setTimeout(run, delay);
  }

  private enqueue(): Promise<void> {
    const { generation } = this;
    const isCurrent = (): boolean => generation === this.generation;
    return (this.queue = this.queue.then(() => (isCurrent() ? this.sync(isCurrent) : undefined)).catch((e: unknown) => {
      if (!isCurrent()) return;
      this.outdated = true;
      this.error.value = e as Error;
      this.notBefore = performance.now() + (e instanceof OfflineError ? 0 : Math.max(retryDelay, retryAfter(e)));
      // After any other error, the next `ready` or event tries again.
      if (isTemporary(e) && this.core.store.connection.peek() === "online") this.schedule(retryDelay);
      if (!(e instanceof OfflineError)) this.core.report("activity", e);
    }));
  }

  private async sync(isCurrent: () => boolean): Promise<void> {
    if (this.core.store.connection.peek() !== "online") return; // `ready` schedules it again
    await this.sendMarkers();
    if (!isCurrent() || this.watchers.size === 0) return;
    const { outdated } = this;
    if (outdated || this.wantsMore(this.list.peek())) await this.loadList(isCurrent);
    for (const watcher of [...this.watchers]) {
      const { room, root } = watcher;
      if (!root || this.states.peek(root)?.following || (!outdated && this.watchedStates.has(root))) continue;
      // A thread that cannot be loaded, such as one of a room that the user has left, has no state.
      const state = await this.core.api.request<ThreadState>("GET", `${messagePath(room, root)}/thread`).catch((e: unknown) => (isTemporary(e) ? Promise.reject(e) : null));
      if (state && isCurrent() && this.watchers.has(watcher)) this.watchedStates.set(root, state);
    }
    if (isCurrent()) this.error.value = undefined;
  }

  private async sendMarkers(): Promise<void> {
    for (const [root, marker] of [...this.unsent].slice(0, markersAtOnce)) {
      if (!this.unsent.has(root)) continue; // closed or marked as unread meanwhile
      this.notBefore = performance.now() + interval;
      if (marker.byCrowd) this.defer();
      // A marker that is refused names a reply that is gone, or a room that the user has left.
      const ack = await this.core.connection.request({ type: "read_thread", id: marker.reply }).catch((e: unknown) => (isTemporary(e) ? Promise.reject(e) : null));
      if (!marker.byCrowd && !(ack && this.countMarker(root, marker.reply))) this.outdated = true;
      if (this.unsent.get(root) !== marker) continue;
      this.unsent.delete(root);
      marker.stored.resolve();
    }
    if (this.unsent.size > 0) this.schedule(0);
  }

  private get isBrief(): boolean {
    return this.brief && this.size === pageSize && this.core.store.gate.largeServer;
  }

  private wantsMore(list: ActivityList): boolean {
    return list.next !== null && (list.items.length < (this.isBrief ? 1 : this.size) || (list.items.length < maxAutomatic && lacksUnread(list, this.core.store.rooms.joined.peek())));
  }

  /** Loads the list from its start if it is outdated, and else continues it. */
  private async loadList(isCurrent: () => boolean): Promise<void> {
    const { store, markers, connection } = this.core;
    const whole = this.outdated;
    const during: Notice[] = (this.during = []);
    let list = whole ? { ...noActivity, next: "" } : this.list.peek();
    this.outdated = false;
    this.deferred &&= !whole;
    this.counter.clear();
    if (whole) this.roomMarkers = new Map(store.rooms.joined.peek().filter((r) => this.isListed(r)).map((r) => [r.id, r.last_read]));
    markers.sendNow();
    try {
      for (let pages = 0; this.wantsMore(list) && pages < this.size / pageSize + extraPages; pages++) {
        this.notBefore = performance.now() + interval * Math.min(pages + 1, extraPages);
        const page = (await connection.request({ type: "activity", limit: pageSize, ...(list.next ? { after: list.next } : this.isBrief && { brief: true }) })) as ActivityAck;
        if (!isCurrent()) return;
        this.core.lookup.authorsOf({ items: [], users: page.users ?? [] });
        if (!list.next) this.asks.value = page.asks ?? [];
        const keys = new Set(list.items.map(activityKey)); // a thread moves down when its last reply is deleted
        list = { items: [...list.items, ...page.items.filter((e) => !keys.has(activityKey(e)))], next: page.next, rooms: page.rooms };
      }
    } finally {
      this.during = null;
    }
    batch(() => {
      this.list.value = { ...list, items: keepIdentity(this.list.peek().items, list.items) };
      this.loaded.value = true;
      for (const n of during) this.apply(n, true);
    });
  }

  private isWatched(root: string): boolean {
    return [...this.watchers].some((w) => w.root === root);
  }
}

/** Replaces the entries that have not changed by the objects from before, so that views need not draw them again. */
function keepIdentity(before: readonly ActivityEntry[], now: readonly ActivityEntry[]): ActivityEntry[] {
  const known = new Map(before.map((e) => [JSON.stringify(e), e]));
  return now.map((e) => known.get(JSON.stringify(e)) ?? e);
}
