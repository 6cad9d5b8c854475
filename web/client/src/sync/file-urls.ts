import { batch, effect, untracked } from "@preact/signals-core";
import { retryAfter } from "../protocol/errors.ts";
import type { ChatStore } from "../state/chat-store.ts";
import { SignalMap } from "../state/signal-map.ts";
import type { Api } from "../transport/api.ts";
import type { Http } from "../transport/http.ts";

const batchSize = 200;
const minLifetime = 1000;
const retryDelay = 3000;
const serverFile = /^\/?api\/v1\//;

/** Makes URLs for img and video elements, which cannot send a token: it signs them in batches, and again before they expire. */
export class FileUrls {
  private readonly signed = new SignalMap<string>(); // by path
  private readonly renewAt = new Map<string, number>(); // by path
  private readonly watched = new Set<string>();
  private timer: ReturnType<typeof setTimeout> | undefined;
  private signing = false;
  private pausedUntil = 0;

  constructor(
    private readonly store: ChatStore,
    private readonly http: Http,
    private readonly api: Api,
    private readonly report: (error: unknown) => void,
  ) {
    let user = "";
    effect(() => {
      const now = store.me.value?.id ?? "";
      if (now !== user) untracked(() => this.restart());
      user = now;
    });
  }

  /** Returns the URL of a path, and subscribes the running effect to it. An absolute URL is returned as it is. */
  get(path: string): string | undefined {
    if (!serverFile.test(path)) return path || undefined;
    return this.http.tokens ? this.signed.get(path) : this.http.url + path.replace(/^\//, "");
  }

  /** Keeps a path signed until the returned function is called. */
  watch(path: string): () => void {
    if (this.http.tokens && serverFile.test(path)) this.watched.add(path);
    this.schedule();
    return () => {
      this.watched.delete(path);
      if (this.watched.size === 0) clearTimeout(this.timer);
    };
  }

  /** Sets the timer for the next path that is due. Nothing is signed without a user. */
  private schedule(): void {
    clearTimeout(this.timer);
    if (this.signing || this.watched.size === 0 || !this.store.myId) return;
    let due = Infinity;
    for (const path of this.watched) due = Math.min(due, this.renewAt.get(path) ?? 0);
    this.timer = setTimeout(() => void this.sign(), Math.max(0, Math.max(due, this.pausedUntil) - Date.now()));
  }

  /** A URL grants one user's access, so it must not pass to the next. */
  private restart(): void {
    this.signed.clear();
    this.renewAt.clear();
    this.schedule();
  }

  private async sign(): Promise<void> {
    const me = this.store.myId;
    const now = Date.now();
    for (const [path, at] of this.renewAt) {
      if (at > now || this.watched.has(path)) continue;
      this.renewAt.delete(path);
      this.signed.delete(path);
    }
    const paths = [...this.watched].filter((path) => (this.renewAt.get(path) ?? 0) <= now).slice(0, batchSize);
    if (paths.length === 0) return this.schedule();
    this.signing = true;
    try {
      const { urls, expires_at } = await this.api.signUrls(paths);
      if (me !== this.store.myId) return;
      const renewAt = Date.now() + Math.max(minLifetime, 0.9 * (Date.parse(expires_at) - this.store.now()));
      batch(() =>
        paths.forEach((path, i) => {
          this.renewAt.set(path, renewAt);
          this.signed.set(path, this.http.url + urls[i]!.replace(/^\//, ""));
        }),
      );
    } catch (e) {
      // One malformed path fails the request, and must not block the others.
      const malformed = paths[Number(/^urls\[(\d+)]/.exec((e as Error).message)?.[1])];
      if (malformed) this.watched.delete(malformed);
      else this.pausedUntil = Date.now() + Math.max(retryDelay, retryAfter(e));
      this.report(e);
    } finally {
      this.signing = false;
      this.schedule();
    }
  }
}
