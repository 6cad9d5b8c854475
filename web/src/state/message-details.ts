// What the page requests about single messages: polls, link previews and quoted messages.
//
// A page of history brings them along, and large rooms send totals. Other notices only say that one has changed: a
// detail on screen is then requested again, and any other is forgotten. Unchanged ones stay in memory, so a row that
// returns has its height at once. None is stored on disk.

import { askOf, hasCode, type Message, type Notice, type Page, type Poll, type ServerPollResults } from "@klatch/client";
import { doublingDelay, type ChatStore, type ClientCore, type Part } from "@klatch/client/core";
import { signal } from "@preact/signals";

export type MessageRef = Pick<Message, "room" | "id">;

const noVotes: Poll = { question: "", options: [], multiple: false, closed: false, voters: 0, version: "" };
const maxKept = 300;
const firstPause = 250; // ms between two requests; it doubles while changes keep coming, as in a large poll
const longestPause = 8000;

export class Detail<T = unknown> {
  /** Undefined until it is loaded; null if it is gone, or the user may not read it. */
  readonly result = signal<T | null | undefined>(undefined);
  views = 0;
  stale = true;
  /** Counts the user's writes that are under way. A load follows each. */
  writes = 0;
  /** The totals of a poll that arrived after its last request began. Its names are then outdated. */
  totals: ServerPollResults | undefined;
  /** The message was edited after its result was requested. */
  edited = false;
  /** When it last arrived without a request of its own, by performance.now. */
  setAt = -Infinity;
  private due = false; // another request is to follow the pause
  private busy = false;
  private requests = 0;
  private shown = 0; // the request that the result is of: an earlier one must not replace it

  constructor(
    readonly of: MessageRef,
    readonly path: string,
    private readonly get: (path: string) => Promise<T>,
    private readonly store?: ChatStore,
  ) {}

  /** Requests it at once. */
  async load(): Promise<void> {
    const mine = ++this.requests;
    this.stale = false;
    this.totals = undefined;
    const result = await this.get(this.path).catch((e: unknown) => (hasCode(e, "not_found") || hasCode(e, "forbidden") ? null : undefined));
    if (result === undefined) this.stale = this.due = true;
    else if (mine > this.shown) [this.shown, this.result.value] = [mine, result];
    this.edited &&= this.stale || mine < this.requests;
    if (this.totals) this.count(this.totals);
  }

  /** Takes a result that needed no request of its own. */
  set(result: T | null): void {
    this.shown = this.requests;
    this.setAt = performance.now();
    this.stale = false;
    this.result.value = result;
  }

  /** Takes the totals of a poll. Options keep their places in an edit that keeps the votes. */
  count(totals: ServerPollResults): void {
    const { version, closed, voters, votes, ask } = (this.totals = totals);
    const poll = this.result.peek() as Poll | null | undefined;
    if (poll) this.result.value = { ...poll, ...(ask && { ask, owed: poll.owed && !closed }), version, closed, voters, options: votes.map((n, i) => ({ text: "", me: false, users: [], ...((n > 0 || poll.version === version) && poll.options[i]), votes: n })) } as T;
  }

  /** Requests it again as soon as it is on screen and the client is online. */
  outdate(): void {
    this.stale = true;
    if (this.views && !this.writes && this.store?.connection.peek() === "online") void this.refresh();
  }

  /** Requests it until it is current, with pauses. */
  async refresh(): Promise<void> {
    this.due = true;
    if (this.busy) return;
    this.busy = true;
    for (let round = 0; this.due && this.views > 0; round++) {
      const before = JSON.stringify(this.result.peek());
      this.due = false;
      await this.load();
      // Behind a load balancer, the node that responds may not have the change yet.
      if (!this.store?.watching && round === 0 && before === JSON.stringify(this.result.peek())) this.due = true;
      await new Promise((done) => setTimeout(done, doublingDelay(round, firstPause, longestPause)));
    }
    this.busy = false;
  }

  remove(): void {
    this.set(null);
  }
}

export class MessageDetails implements Part {
  /** The server has said that it shows no link previews, so no row needs to ask. */
  readonly previewsOff = signal(false);
  private readonly all = new Map<string, Detail>();
  private readonly lastVotes = new Map<string, Notice>(); // by poll: in a cluster a vote may precede its message

  constructor(private readonly core: ClientCore) {
    core.events.on("status", () => this.all.forEach((detail) => detail.stale && detail.outdate()));
  }

  get({ room, id }: MessageRef, suffix: string): Detail {
    const path = `/rooms/${room}/messages/${id}${suffix}`;
    const detail = this.all.get(path) ?? new Detail({ room, id }, path, (p) => this.core.api.request("GET", p), this.core.store);
    this.all.delete(path); // it becomes the newest
    for (const old of this.all.values()) if (this.all.size >= maxKept && !old.views) this.all.delete(old.path);
    this.all.set(path, detail);
    return detail;
  }

  /** Requests again what is on screen of a message. */
  reload(id: string): void {
    for (const detail of this.all.values()) if (detail.of.id === id && detail.views) void detail.load();
  }

  /** Takes the details of a page when it arrives. `since` has the events since its request, which it must not undo. */
  expect(request: Promise<Page>, since: Notice[] = []): void {
    const { closed, events } = this.core;
    const stop = events.on("event", (n) => since.push(n));
    const take = ({ items, details }: Page): void => {
      if (!details || closed.aborted) return;
      const add = (m: MessageRef, suffix: string, result: unknown): void => {
        const detail = this.get(m, suffix);
        if (!detail.stale) return;
        detail.set(result);
        for (const n of since) this.change(detail, n);
      };
      if (details.previews_off || details.previews) this.previewsOff.value = details.previews_off === true;
      for (const m of details.quotes ?? []) add(m, "", m);
      for (const m of items) {
        if (details.polls?.[m.id]) add(m, "/poll", details.polls[m.id]);
        // The root of a thread comes from another response.
        const covered = !details.omitted?.includes(m.id) && !(m === items[0] && items.every((other) => other === m || other.reply_to === m.id));
        if (this.mayHavePreview(m) && (covered || details.previews?.[m.id])) add(m, "/link-preview", { preview: details.previews?.[m.id] });
      }
    };
    void request.then(take, () => undefined).finally(stop);
  }

  apply(n: Notice): void {
    const { store } = this.core;
    const mayBeOn = this.previewsOff.peek() && (n.type === "ready" ? !(n.resumed && n.watching) : n.type.startsWith("link_preview"));
    if (mayBeOn) this.previewsOff.value = false;
    if (n.type === "message_details" && n.linked) this.get(n.linked, "").set(n.linked);
    if (n.type === "link_preview") this.get(n, "/link-preview");
    for (const detail of this.all.values()) {
      if (mayBeOn && detail.path.endsWith("/link-preview")) detail.outdate();
      this.change(detail, n);
    }
    if (n.type === "poll_results" || n.type === "poll_changed") this.lastVotes.set(n.id, n);
    if (this.lastVotes.size > maxKept) this.lastVotes.delete(this.lastVotes.keys().next().value!);
    if (n.type !== "message" || !store.watching || !store.live.peek()) return;
    // A new message has neither votes nor a preview yet.
    const begin = (suffix: string, result: unknown): void => void (this.get(n, suffix).result.peek() === undefined && this.get(n, suffix).set(result));
    if ((n.data as { klatch?: { poll?: unknown } | null } | null)?.klatch?.poll) begin("/poll", noVotes);
    if (askOf(n)) begin("/poll", { ...noVotes, owed: mayAsk(n, store) });
    if (this.lastVotes.has(n.id)) this.change(this.get(n, "/poll"), this.lastVotes.get(n.id)!);
    if (this.mayHavePreview(n)) begin("/link-preview", {});
  }

  private mayHavePreview(m: Message): boolean {
    return !this.previewsOff.peek() && /:\/\/|www\./.test(m.body);
  }

  private change(detail: Detail, n: Notice): void {
    const is = (suffix: string): boolean => "id" in n && detail.path.endsWith(n.id + suffix);
    if (n.type === "poll_results" && is("/poll")) return detail.count(n);
    if (n.type === "link_preview" && is("/link-preview")) {
      detail.set({ preview: n.preview });
      if (n.preview && !n.no_image) detail.outdate(); // for its image
    }
    const effect = effectOf(n, detail.of, this.core.store.myId);
    if (!effect) return;
    const shown = detail.result.peek();
    if (n.type === "message_edited" || n.type === "message_data") [detail.edited, detail.totals] = [true, undefined];
    if (n.type === "message_edited" && is("") && shown) detail.set({ ...shown, body: n.body, mentions: n.mentions });
    if (!detail.views) this.all.delete(detail.path);
    else if (effect === "gone") detail.remove();
    else detail.outdate();
  }

  clear(): void {
    this.all.clear();
    this.lastVotes.clear();
  }
}

/** Reports whether a new ask names the user. */
export function mayAsk(m: Message, store: ChatStore): boolean {
  const named = m.mentions?.length ? m.mentions.includes(store.myId) : store.rooms.peek(m.room)?.direct === true;
  return m.user !== store.myId && (named || m.everyone === true);
}

/** Returns what an event means for a message. */
export function effectOf(n: Notice, { room, id }: MessageRef, me: string): "gone" | "changed" | false {
  switch (n.type) {
    case "message_deleted":
      return n.id === id && "gone";
    case "messages_expired":
      return n.room === room && id < n.before && "gone";
    case "room_deleted":
      return n.room === room && "gone";
    case "message_edited":
    case "message_data":
    case "poll_changed":
    case "link_preview_changed":
      return n.id === id && "changed";
    case "member_joined":
    case "member_left":
      return n.room === room && n.user === me && "changed";
    case "ready":
      return !n.resumed && "changed";
    default:
      return (n.type === "reset" || n.type === "block_changed") && "changed";
  }
}
