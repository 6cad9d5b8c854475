// Sends posts in order. A post waits until the earlier ones of its room are stored or refused, and its nonce makes
// a repeat after a lost connection harmless.

import { hasCode, isTemporary, retryAfter, ServerError } from "../protocol/errors.ts";
import type { Ack, Attachment, ClientPost } from "../protocol/types.ts";
import { asideData } from "../state/aside.ts";

/** The content of a new message. */
export interface Draft {
  body: string;
  /** The id of the message that this one replies to. */
  replyTo?: string | undefined;
  /** With `replyTo`: the reply appears only in its thread. */
  threadOnly?: boolean;
  /** The results of `Client.upload`. */
  attachments?: Attachment[] | undefined;
  /** Any JSON for your app. */
  data?: unknown;
  /** Posts of one user with the same nonce, to one room within a day, are one message. Default: a random one. */
  nonce?: string;
}

export interface Post extends Draft {
  room: string;
  /** Identifies it among the unsent posts of all rooms. The server receives it too, unless `sharedNonce` is set. */
  nonce: string;
  /** The nonce for the server, if an unsent post to another room had it first. */
  sharedNonce?: string;
  /** It starts a stream. A string names the writer. */
  stream?: boolean | string;
  /** `threadOnly` as earlier versions stored it. They may have sent the post already, and the server refuses a repeat that differs. */
  aside?: boolean;
}

export interface SendQueueListener {
  sent(p: Post, a: Ack): void;
  failed(p: Post, error: ServerError): void;
}

export const maxWaiting = 500;
const defaultPause = 1000;

/** Returns the fields that a post's frame and its pending message share. */
export function fieldsOf({ room, body, nonce, sharedNonce, replyTo, threadOnly, aside, data }: Post) {
  if (replyTo && aside) data = asideData;
  return { room, body, nonce: sharedNonce ?? nonce, ...(replyTo ? { reply_to: replyTo } : {}), ...(threadOnly ? { thread_only: true } : {}), ...(data === undefined ? {} : { data }) };
}

export class SendQueue {
  private readonly posts = new Map<string, Post>(); // by nonce
  private readonly sending = new Set<Post>();
  private resends = 0;
  private pause: ReturnType<typeof setTimeout> | undefined; // for all rooms, because rate limits are per user

  /** `idOf` recognizes the posts of one room, which may name it differently. */
  constructor(
    private readonly request: (frame: ClientPost) => Promise<Ack>,
    private readonly listener: SendQueueListener,
    private readonly idOf: (room: string) => string = (room) => room,
  ) {}

  add(p: Post): void {
    if (this.posts.size >= maxWaiting) return this.listener.failed(p, new ServerError("outbox_full", "too many messages are waiting"));
    this.posts.set(p.nonce, p);
    void this.advance(p.room);
  }

  discard(nonce: string): void {
    this.posts.delete(nonce);
  }

  clear(): void {
    clearTimeout(this.pause);
    this.pause = undefined;
    this.posts.clear();
    this.sending.clear();
  }

  /** Sends everything that has no ack yet. */
  resend(): void {
    this.resends++;
    for (const room of new Set([...this.posts.values()].map((p) => p.room))) void this.advance(room);
  }

  /** Sends a room's posts until none is left or one has to wait. */
  private async advance(room: string): Promise<void> {
    const inRoom = (p: Post): boolean => p.room === room || this.idOf(p.room) === this.idOf(room);
    while (![...this.sending].some(inRoom) && this.pause === undefined) {
      const p = [...this.posts.values()].find(inRoom);
      if (!p) return;
      this.sending.add(p);
      const frame: ClientPost = { type: "post", ...fieldsOf(p), ...(p.stream ? { stream: true } : {}) };
      if (typeof p.stream === "string") frame.writer = p.stream;
      if (p.attachments) frame.attachments = p.attachments.map(({ id, description = "" }) => ({ id, description }));
      const { resends } = this;
      const result = await this.request(frame).catch((e: unknown) => e as Error);
      if (!this.sending.delete(p)) return; // cleared meanwhile
      // A `resend` during the request has skipped this room.
      if (!this.settle(p, result) && resends === this.resends) return;
    }
  }

  /** Reports whether the next post may follow. */
  private settle(p: Post, result: Ack | Error): boolean {
    if (!(result instanceof Error)) {
      this.posts.delete(p.nonce);
      this.listener.sent(p, result);
      return true;
    }
    if (!(result instanceof ServerError)) return false; // offline: `resend` follows the next `ready`
    if (isTemporary(result) || hasCode(result, "unauthorized")) {
      this.pauseFor(retryAfter(result) || defaultPause);
      return false;
    }
    if (this.posts.delete(p.nonce)) this.listener.failed(p, result);
    return true;
  }

  private pauseFor(ms: number): void {
    this.pause ??= setTimeout(() => {
      this.pause = undefined;
      this.resend();
    }, ms);
  }
}
