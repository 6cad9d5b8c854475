// What the page requests about single messages: polls, link previews and quoted messages.
//
// The server's notices only say that one has changed. A detail on screen is then requested again, and any other is
// forgotten. Unchanged ones stay in memory, so a row that returns has its height at once. None is stored on disk.

import { hasCode, type Message, type Notice } from "@klatch/client";
import type { ClientCore, Part } from "@klatch/client/core";
import { signal } from "@preact/signals";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { useChat } from "./context.ts";

export type MessageRef = Pick<Message, "room" | "id">;

const maxKept = 300;
const firstPause = 250; // ms between two requests; it doubles while changes keep coming, as in a large poll
const longestPause = 8000;

export class Detail<T = unknown> {
  /** Undefined until it is loaded; null if it is gone, or the user may not read it. */
  readonly result = signal<T | null | undefined>(undefined);
  views = 0;
  stale = true;
  private busy = false;
  private requests = 0;
  private shown = 0; // the request that the result is of: an earlier one must not replace it

  constructor(
    readonly of: MessageRef,
    readonly path: string,
    private readonly get: (path: string) => Promise<T>,
  ) {}

  /** Requests it at once. */
  async load(): Promise<void> {
    const mine = ++this.requests;
    this.stale = false;
    const result = await this.get(this.path).catch((e: unknown) => (hasCode(e, "not_found") || hasCode(e, "forbidden") ? null : undefined));
    if (result === undefined) this.stale = true;
    else if (mine > this.shown) [this.shown, this.result.value] = [mine, result];
  }

  /** Requests it until it is current, with pauses. */
  async refresh(): Promise<void> {
    this.stale = true;
    if (this.busy) return;
    this.busy = true;
    for (let pause = firstPause; this.stale && this.views > 0; pause = Math.min(2 * pause, longestPause)) {
      const before = JSON.stringify(this.result.peek());
      await this.load();
      // Behind a load balancer, the node that responds may not have the change yet.
      if (pause === firstPause && before === JSON.stringify(this.result.peek())) this.stale = true;
      await new Promise((done) => setTimeout(done, pause));
    }
    this.busy = false;
  }

  remove(): void {
    this.shown = this.requests;
    this.result.value = null;
  }
}

export class MessageDetails implements Part {
  /** The server has said that it shows no link previews, so no row needs to ask. */
  readonly previewsOff = signal(false);
  private readonly all = new Map<string, Detail>();

  constructor(private readonly core: ClientCore) {}

  get({ room, id }: MessageRef, suffix: string): Detail {
    const path = `/rooms/${room}/messages/${id}${suffix}`;
    const detail = this.all.get(path) ?? new Detail({ room, id }, path, (p) => this.core.api.request("GET", p));
    this.all.delete(path); // it becomes the newest
    for (const old of this.all.values()) if (this.all.size >= maxKept && !old.views) this.all.delete(old.path);
    this.all.set(path, detail);
    return detail;
  }

  apply(n: Notice): void {
    const mayBeOn = this.previewsOff.peek() && (n.type === "ready" || n.type === "link_preview_changed");
    for (const detail of this.all.values()) {
      const effect = mayBeOn ? "changed" : effectOf(n, detail.of, this.core.store.myId);
      if (!effect) continue;
      if (!detail.views) this.all.delete(detail.path);
      else if (effect === "gone") detail.remove();
      else void detail.refresh();
    }
    if (mayBeOn) this.previewsOff.value = false;
  }

  clear(): void {
    this.all.clear();
  }
}

function effectOf(n: Notice, { room, id }: MessageRef, me: string): "gone" | "changed" | false {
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

/** Returns what the route of a message with this suffix responds, and keeps it current. */
export function useDetail<T>(m: MessageRef, suffix: string): Detail<T> {
  const { client, store } = useChat();
  const detail = useMemo(() => client.core.part(MessageDetails).get(m, suffix), [m.room, m.id, suffix]);
  useLayoutEffect(() => {
    detail.views++;
    if (m.id && (detail.stale || !store.rooms.get(m.room)?.role)) void detail.refresh(); // only members receive notices
    return () => void detail.views--;
  }, [detail]);
  return detail as Detail<T>;
}
