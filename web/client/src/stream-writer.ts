// Writes a streamed message.
//
// The start is a post in the outbox. One append is on its way at a time, and carries everything that was written since
// the last. Appends are not durable, so the writer keeps the whole text: it sends that again after a reconnect or the
// error "ahead", and with the finish.

import { untracked } from "@preact/signals-core";
import type { ClientCore } from "./client-core.ts";
import type { Part } from "./part.ts";
import { hasCode, isTemporary, retryAfter, ServerError } from "./protocol/errors.ts";
import type { Message, StreamEnd } from "./protocol/types.ts";
import { isKey } from "./room-keys.ts";
import { packButtons, type Button } from "./state/buttons.ts";
import { Deferred } from "./sync/deferred.ts";
import { byteLength, newNonce } from "./sync/outbox.ts";
import type { Draft } from "./sync/send-queue.ts";
import { bindApi } from "./transport/api.ts";

const batchFor = 50; // the server sends readers one delta in this time
const keepAliveEvery = 20_000; // the server interrupts a stream after 60 s without an append
const retryDelay = 500;
const abortGrace = 500; // in which the app may still finish with an apology

export interface StreamResult {
  /** Replaces the text so far. */
  body?: string;
  /** Replaces the message's data. */
  data?: unknown;
  /** Replaces the buttons of a bot's message. */
  buttons?: readonly Button[];
}

/** The outbox joins waiting posts with one nonce, so the server would not learn of a second writer in this client. */
const starts = new WeakSet<Promise<Message>>();

const maxAborted = 1000;

/** The writers that have given up, the latest first. Their connection is still open, so the server lets a new attempt continue only under their name. */
class AbortedWriters implements Part {
  private writers: { room: string; nonce: string; name: string }[] = [];

  constructor(private readonly core: ClientCore) {}

  add(room: string, nonce: string, name: string): void {
    if (this.writers.unshift({ room, nonce, name }) > maxAborted) this.writers.pop();
  }

  take(room: string, nonce: string | undefined): string | undefined {
    const same = this.writers.filter((w) => w.nonce === nonce);
    const rooms = untracked(() => same.map((w) => this.core.store.rooms.idOf(w.room)));
    // A key that the client has not looked up may name the same room as an id.
    const found = same[rooms.indexOf(room)] ?? same[rooms.findIndex((other) => isKey(other) !== isKey(room))];
    this.writers = this.writers.filter((w) => w !== found);
    return found?.name;
  }

  apply(): void {}

  clear(): void {
    this.writers = [];
  }
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
const fieldCode = (e: unknown): string | undefined => (hasCode(e, "conflict") ? (e as ServerError).fields[0]?.code : undefined);

/** A message that readers see while it is written. End it with `finish`, `pipe` or `abort`. */
export class StreamWriter {
  /** Resolves with the open message when it is stored. Rejects with "conflict" if another writer has its nonce, and is still there or has finished. */
  readonly started: Promise<Message>;
  private readonly name: string;
  private readonly nonce: string | undefined;
  private written: string;
  private sent = 0; // how much of the text the server has, in UTF-16 code units
  private connection = 0; // counts reconnects
  private due = false; // an append must be sent, even without new text
  private appending = true; // false after the server has ended the stream, or a hook has changed its text
  private open = true; // the app may append
  private result: StreamResult | null = null;
  private running = false;
  private error: unknown;
  private keepAlive: ReturnType<typeof setTimeout> | undefined;
  private readonly finished = new Deferred<Message>();
  private readonly subscriptions: (() => void)[];

  constructor(
    private readonly core: ClientCore,
    private readonly room: string,
    { body = "", writer, ...draft }: Partial<Draft> & { writer?: string },
  ) {
    this.written = body;
    this.sent = this.sendable;
    this.nonce = draft.nonce;
    this.name = writer || core.part(AbortedWriters).take(room, draft.nonce) || newNonce();
    const start = core.outbox.send(room, { ...draft, body: body.slice(0, this.sent) }, this.name);
    this.started = starts.has(start) ? Promise.reject(new ServerError("conflict", "another writer has started a stream with this nonce", undefined, [{ field: "nonce", code: "taken" }])) : start;
    starts.add(start);
    this.subscriptions = [
      core.events.on("ready", () => {
        this.connection++;
        this.sent = 0;
        this.due = true;
        void this.run();
      }),
      core.events.on("status", (status) => status === "offline" && this.fail(new ServerError("closed", "the client was closed"))),
    ];
    void this.run();
  }

  /** The text so far. */
  get text(): string {
    return this.written;
  }

  /**
   * Adds text, in parts of any size. It throws if the stream has failed, for example because the message was deleted.
   * It throws "too_large" if the text would exceed the server's limit; the text before it can still be finished.
   */
  append(text: string): void {
    if (this.error) throw this.error;
    if (!this.open) throw new Error("the stream has ended");
    if (typeof text !== "string") throw new TypeError("append takes a string: decode bytes with a TextDecoderStream");
    const max = this.core.store.maxMessageBytes.peek();
    const all = this.written + text;
    if (all.length > max / 3 && byteLength(all) > max) throw new ServerError("too_large", `a message may have at most ${max} bytes: finish this one, and continue in another`);
    this.written = all;
    void this.run();
  }

  /**
   * Stores the result, and returns the finished message. It waits through outages, and also replaces an
   * interruption. Without any text, it deletes the message and rejects.
   */
  finish(result: StreamResult = {}): Promise<Message> {
    this.open = false;
    this.result ??= result;
    void this.run();
    return this.finished.promise;
  }

  /** Appends everything from a source, such as a model's tokens, and finishes. After an error it aborts, and rejects. */
  async pipe(source: AsyncIterable<string> | Iterable<string>): Promise<Message> {
    try {
      for await (const text of source) this.append(text);
    } catch (e) {
      this.abort();
      setTimeout(() => void this.endAborted().catch(() => undefined), abortGrace); // otherwise the server ends it
      throw e;
    }
    return this.finish();
  }

  /** Gives up. After a minute the server marks the message as interrupted, unless you call `finish` after all, or start a stream with the same nonce. */
  abort(): void {
    if (this.open && this.nonce && starts.delete(this.started)) this.core.part(AbortedWriters).add(this.room, this.nonce, this.name);
    this.open = false;
    this.release();
  }

  /** Deletes a message that has no content, unless the app has finished it after all. */
  private async endAborted(): Promise<void> {
    const { room, id, attachments } = await this.started;
    if (this.result || this.error || this.core.store.connection.peek() === "offline") return;
    if (!this.written.trim() && !attachments) await this.core.api.deleteMessage(room, id);
  }

  /** The length of the text without a first half of a surrogate pair at its end. */
  private get sendable(): number {
    return this.written.length - (/[\ud800-\udbff]/.test(this.written.slice(-1)) ? 1 : 0);
  }

  private async run(): Promise<void> {
    if (this.running) return;
    this.running = true;
    try {
      const message = await this.started;
      while (!this.error && (this.result || (this.appending && (this.due || this.sent < this.sendable)))) {
        if (await this.step(message)) return; // `running` stays set, because nothing follows the finish
      }
      clearTimeout(this.keepAlive);
      if (this.open && !this.error) this.keepAlive = setTimeout(() => ((this.due = true), void this.run()), keepAliveEvery);
    } catch (e) {
      this.fail(e);
    }
    this.running = false;
  }

  /** Makes one call, and reports whether the message is finished. */
  private async step({ room, id, data }: Message): Promise<boolean> {
    const { result } = this;
    try {
      if (result) {
        const end: StreamEnd = { ...packButtons(result, data), body: result.body ?? this.written, writer: this.name };
        this.finished.resolve(await bindApi(this.core.http).finishStream(room, id, end));
        this.release();
        return true;
      }
      await this.sendText(id);
      await sleep(batchFor);
    } catch (e) {
      if (!result && fieldCode(e) === "ahead") this.sent = 0;
      else if (!result && (fieldCode(e) === "ended" || fieldCode(e) === "mismatch")) this.appending = false;
      else if (isTemporary(e) && this.core.store.connection.peek() !== "offline") await sleep(retryAfter(e) || retryDelay);
      else throw await this.removeIfEmpty(room, id, e);
    }
    return false;
  }

  /** The server refuses to finish without text, and the empty message would stay open. Returns the error. */
  private async removeIfEmpty(room: string, id: string, e: unknown): Promise<unknown> {
    const empty = this.result && !(this.result.body ?? this.written).trim() && hasCode(e, "invalid_field");
    if (empty) await this.core.api.deleteMessage(room, id).catch(() => undefined);
    return e;
  }

  private async sendText(id: string): Promise<void> {
    const { sent, sendable, written, connection } = this;
    await this.core.connection.request({ type: "append", id, text: written.slice(sent, sendable), offset: byteLength(written.slice(0, sent)), writer: this.name });
    if (connection !== this.connection) return;
    this.sent = sendable;
    this.due = false;
  }

  private fail(e: unknown): void {
    this.error ??= e;
    this.finished.reject(e);
    this.release();
  }

  private release(): void {
    clearTimeout(this.keepAlive);
    for (const unsubscribe of this.subscriptions) unsubscribe();
  }
}
