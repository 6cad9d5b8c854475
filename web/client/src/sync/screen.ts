// Tells the server what is on screen, and reads through the connection. A change of view costs one `watch`, and then
// one `get`: in this order, so that no change falls between the read and the events.

import { OfflineError, retryAfter, type ServerError } from "../protocol/errors.ts";
import type { ClientGet, GetAck, WatchList } from "../protocol/types.ts";
import type { ChatStore } from "../state/chat-store.ts";
import type { Connection } from "../transport/connection.ts";
import { problem, type Http } from "../transport/http.ts";

const limits = [["rooms", 8], ["members", 8], ["users", 200]] as const;
const maxPaths = 32;
const maxLength = 12_000; // of the paths of one frame
const maxRetries = 3;
const longestWait = 10_000;

/** /me checks the present cookie or token, which may no longer be the connection's. */
const httpOnly = /^\/(me$|admin\/)/;

type Result = GetAck["responses"][number];

interface Read {
  path: string;
  signal: AbortSignal | undefined;
  done(result: Result | undefined): void;
}

export class Screen {
  /** Lets history wait for the next `hold` too. */
  holdsHistory = false;
  /** Has an overloaded node refuse a read after a short wait, and drop one that is aborted. Reads also pass the `CrowdGate`. */
  interactive = false;
  /** Sends a frame. `Validators` and `Compression` wrap it. */
  request = (frame: ClientGet): Promise<GetAck> => this.connection.request(frame) as Promise<GetAck>;
  private readonly watches = new Set<WatchList>();
  private sent = "";
  private readonly reads: Read[] = [];
  private holds = 0;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(
    private readonly store: ChatStore,
    private readonly connection: Connection,
    private readonly http: Http,
  ) {}

  /** Watches some ids until the returned function is called. Beyond the server's limits, the latest calls win. */
  watch(ids: WatchList): () => void {
    const own = { ...ids };
    this.watches.add(own);
    this.store.gate.run(this.schedule);
    return () => {
      this.watches.delete(own);
      this.store.gate.run(this.schedule);
    };
  }

  /** The room that was shown last, even if it is not loaded; "" for none. */
  get room(): string {
    return [...this.watches].flatMap((w) => w.rooms ?? []).findLast(Boolean) ?? "";
  }

  /** Returns what to watch now. The caller sends it. */
  take(): WatchList {
    const all = this.store.hidden.peek() ? [] : [...this.watches].reverse();
    const watch: WatchList = all.some((w) => w.slow_counts) ? { slow_counts: true } : {};
    if ([...this.watches].some((w) => w.watched_signals)) watch.watched_signals = true; // also while hidden
    for (const [kind, limit] of limits) {
      const ids = [...new Set(all.flatMap((w) => w[kind] ?? []))].filter((id) => kind === "users" || this.store.rooms.peek(id)?.role);
      if (ids.length > 0) watch[kind] = ids.slice(0, limit);
    }
    if (watch.rooms && all.some((w) => w.details)) watch.details = true;
    this.sent = JSON.stringify(watch);
    return watch;
  }

  /** Collects reads until some work has ended, so that they share a frame with its own. History does not wait. */
  hold(work: Promise<unknown>): void {
    const release = (): void => {
      this.holds--;
      this.holdsHistory = false;
      this.store.gate.admit();
      this.schedule();
    };
    this.holds++;
    work.then(release, release);
  }

  /** Returns the body of a GET, or undefined if it has to go over HTTP. */
  async get(path: string, signal?: AbortSignal): Promise<unknown> {
    for (let retries = 0; this.connection.watching && !httpOnly.test(path); retries++) {
      const result = await new Promise<Result | undefined>((done) => {
        if (signal?.aborted) return done(undefined);
        signal?.addEventListener("abort", () => done(undefined));
        // A search may be slow, and would delay the other reads of its frame.
        if (path.startsWith("/search") || (this.holds && !this.holdsHistory && path.includes("/messages?"))) return this.send([{ path, signal, done }]);
        this.reads.push({ path, signal, done });
        if (!this.interactive) this.schedule();
        // Further pages follow scrolling, during which a busy browser delays timers.
        else if (/[?&](before|after)=/.test(path)) queueMicrotask(() => this.holds || this.flush());
        else this.store.gate.run(this.schedule);
      });
      if (signal?.aborted) throw new OfflineError(signal.reason);
      if (!result || [400, 401, 413].includes(result.status)) break;
      const { status, body, retry_after_ms: wait = 0 } = result;
      this.store.gate.closed = false;
      if (status < 300) return body;
      if (!wait || wait > longestWait || retries === maxRetries) throw problem(status, JSON.stringify(body), String(wait / 1000));
      await new Promise((done) => setTimeout(done, wait * (1 + Math.random() / 2)));
    }
    return undefined;
  }

  /** Sends the changes and reads of the present task after it. */
  readonly schedule = (): void => {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.holds || this.flush());
  };

  private flush(): void {
    const { connection, reads, sent } = this;
    const watch = connection.watching && this.take();
    if (watch && sent !== this.sent) connection.send({ type: "watch", watch });
    while (reads.length > 0) {
      let length = 0;
      const paths = [...new Set(reads.map((r) => r.path))].slice(0, maxPaths).filter((path, i) => (length += path.length) < maxLength || i === 0);
      const all = reads.splice(0);
      reads.push(...all.filter((r) => !paths.includes(r.path)));
      this.send(all.filter((r) => paths.includes(r.path)));
    }
  }

  private send(reads: Read[]): void {
    const paths = [...new Set(reads.map((r) => r.path))];
    const position = this.http.written;
    const response = this.request({ type: "get", paths, ...(position && { position }), ...(this.interactive && { interactive: true }) });
    const cancel = (): void => {
      if (this.connection.watching && reads.every((r) => r.signal?.aborted)) this.connection.request({ type: "cancel", paths }).catch(() => {});
    };
    const settled = (): void => reads.forEach((r) => r.signal?.removeEventListener("abort", cancel));
    if (this.interactive) reads.forEach((r) => r.signal?.addEventListener("abort", cancel));
    response.then(settled, settled);
    response.then(
      (ack) => reads.forEach((r) => r.done(ack.responses[paths.indexOf(r.path)])),
      (e: ServerError) => reads.forEach((r) => r.done(retryAfter(e) ? { status: 503, body: { code: e.code, detail: e.message }, retry_after_ms: e.retryAfterMs } : undefined)),
    );
  }
}
