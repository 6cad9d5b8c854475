// The real-time connection: it reconnects, resumes from its cursor, and replaces its token before that expires.

import { createWebSocket } from "#platform";
import { OfflineError, ServerError } from "../protocol/errors.ts";
import type { Ack, ClientHello, Frame, Notice, Ready, ServerFirstRoom, ServerFrame, WatchList } from "../protocol/types.ts";
import { backoff } from "./backoff.ts";
import type { Http } from "./http.ts";
import type { Line } from "./line.ts";

/** "waiting": the connection was lost, and the next attempt is scheduled. "offline": no attempt will follow. */
export type ConnectionStatus = "offline" | "connecting" | "online" | "waiting";

/** Whose read markers a connection receives beside the user's own: everybody's, or only those of direct rooms. */
export type Markers = "all" | "direct";

export interface ConnectionListener {
  notice(n: Notice): void;
  /** Reports a new status, and "online" again after each new token. */
  status(s: ConnectionStatus): void;
  /** The server refused the client, and no attempt will follow. */
  ended(code: number, reason: string): void;
  /** An attempt failed before `ready`. The error is that of the token function, if it threw. */
  failed(tokenError?: unknown): void;
  /** WebSockets do not get through, so the connection uses long-polling. Called once. */
  polling?(): void;
  /** Returns the `watch` of a hello; undefined for all events. */
  watch?(): WatchList | undefined;
  /** Returns the `archived` of a hello; undefined for all rooms. */
  archived?(): string[] | undefined;
  /** Returns further fields of a hello. */
  screen?(): Pick<ClientHello, "max_replay" | "first_room"> | undefined;
  /** Takes `first_room`, and the events between it and `ready`. */
  ahead?(n: ServerFirstRoom | Notice): void;
}

interface Waiter {
  resolve(a: Ack): void;
  reject(e: Error): void;
}

const subprotocol = "klatch.v1.json";
const closing = 2; // WebSocket.CLOSING
const protocolError = 4002;
const tokenRefused = [4001, 4009];
const queueTimeout = 60_000; // after a crash a whole company waits for `ready`, and a new attempt would lose its place
const wakeTimeout = 4000;
const minAttemptInterval = 1000; // for an app that calls `connect` in a loop
const triesBeforePolling = 2;
const maxTimeout = 2 ** 31 - 1; // longer timers fire at once

export class Connection {
  /** Whether the server has confirmed `watch` on the present line. It then has the frames `get` and `vote` too. */
  watching = false;
  /** Whether the present line has not opened yet. */
  opening = false;
  /** A WebSocket that the app has created ahead. The next attempt takes it, if it is still connecting. */
  spare: { readyState: number } | undefined;
  /** The token of the present line. */
  token = "";
  /** The present line. Only the connection replaces it. */
  line: Line | null = null;
  private current: ConnectionStatus = "offline";
  private isReady = false; // the present line has received `ready`
  private isAhead = false; // it has received `first_room`, and no `ready` yet
  private generation = 0; // counts dropped lines, so that a late token opens none
  private attempt = 0;
  private retryAfter = 0; // the delay that the server asked for before it closed the line
  private notBefore = 0; // by performance.now: until then `verify` makes no attempt
  private ref = 0;
  private readonly waiters = new Map<number, Waiter>();
  private heartbeat = { interval_ms: 25_000, timeout_ms: 20_000 };
  private timer: ReturnType<typeof setTimeout> | undefined; // the next attempt, or the heartbeat
  private wakeTimer: ReturnType<typeof setTimeout> | undefined;

  private refusals = 0; // tokens refused in a row
  private tokenTimer: ReturnType<typeof setTimeout> | undefined;

  private unopened = 0; // WebSockets in a row that did not open, although the server was up
  private polling: typeof import("./polling.ts") | undefined;
  private hasPolled = false;
  private readonly pollingSession = { pid: "" };

  constructor(
    private readonly http: Http,
    private readonly listener: ConnectionListener,
    private readonly markers: Markers = "direct",
    private cursor = "",
  ) {}

  /** Connects, unless it is running. The server first sends the events after the cursor. */
  start(cursor = ""): void {
    if (this.current !== "offline") return;
    this.cursor = cursor;
    this.refusals = 0;
    this.open();
  }

  /** The cursor up to which all events have been delivered; "" before the first `ready`. */
  get position(): string {
    return this.cursor;
  }

  stop(): void {
    clearTimeout(this.timer);
    this.drop(1000);
    this.cursor = "";
    this.attempt = 0;
    this.become("offline");
  }

  /** Resumes on a new line, if the present one has sent its hello. */
  repeatHello(): void {
    if (!this.line || this.opening) return;
    this.drop(1000);
    this.open();
  }

  /** Skips the wait for the next attempt, or checks that an open connection still works. */
  wake(): void {
    if (this.current === "waiting") this.open();
    else if (this.current !== "offline") this.check();
  }

  /** Like `wake`, but may be called at any time: it leaves an attempt alone, and keeps a delay that the server asked for. */
  verify(): void {
    if (this.isReady) return this.check();
    if (this.current !== "waiting" || performance.now() < this.notBefore) return;
    this.notBefore = performance.now() + minAttemptInterval;
    this.open();
  }

  /** Sends a frame and returns its ack. Rejects with a ServerError, or with an OfflineError if it may not have arrived. */
  request(frame: Frame): Promise<Ack> {
    return new Promise((resolve, reject) => {
      if (!this.isReady) return reject(new OfflineError());
      const ref = ++this.ref;
      this.write({ ...frame, ref });
      this.waiters.set(ref, { resolve, reject });
    });
  }

  /** Sends a frame that may be lost. */
  send(frame: Frame): void {
    if (this.isReady) this.write(frame);
  }

  private write<F extends { type: string }>(frame: F): void {
    const { line, http } = this;
    // A browser logs an error for a frame between the server's close frame and the close event.
    const send = (): void => void (line === this.line && (line?.readyState ?? 0) < closing && line?.send(JSON.stringify(frame)));
    if (http.tokens) http.tokens.pass(frame.type, send);
    else send();
  }

  private become(s: ConnectionStatus): void {
    if (s === this.current && s !== "online") return;
    this.current = s;
    this.listener.status(s);
  }

  private open(): void {
    const { generation, http } = this;
    this.become("connecting");
    if (generation !== this.generation) return; // the listener stopped it
    this.expect(this.heartbeat.timeout_ms, () => this.lost());
    if (!http.tokens) return this.dial("");
    http.tokens.get().then(
      (token) => generation === this.generation && this.dial(token),
      (e: unknown) => generation === this.generation && this.closed(1006, "", e),
    );
  }

  private dial(token: string): void {
    const { url } = this.http;
    const polling = this.unopened >= triesBeforePolling && this.polling;
    const line = polling
      ? new polling.PollingLine(`${url}socket.io/`, this.markers, this.pollingSession)
      : ((this.spare?.readyState === 0 ? this.spare : createWebSocket(`${url.replace("http", "ws")}api/v1/ws?markers=${this.markers}`, subprotocol)) as Line);
    this.spare = undefined;
    this.line = line;
    this.token = token;
    this.opening = true;
    line.onopen = () => {
      this.opening = false;
      if (this.cursor) this.expect(queueTimeout, () => this.lost());
      this.unopened = polling ? triesBeforePolling - 1 : 0; // the next attempt is a WebSocket again
      this.write({ type: "hello", cursor: this.cursor || undefined, token: token || undefined, watch: this.listener.watch?.(), archived: this.listener.archived?.(), ...this.listener.screen?.() });
      if (!polling || this.hasPolled) return;
      this.hasPolled = true;
      this.listener.polling?.();
    };
    line.onmessage = (e) => this.received(JSON.parse(e.data) as ServerFrame);
    line.onclose = (e) => this.closed(e.code, e.reason);
  }

  /** Counts a WebSocket that did not open, if the server is up. One that starts or drains refuses all connections. */
  private async countUnopened(): Promise<void> {
    const { http } = this;
    const probe = http.tokens ? http.request("GET", "/me").then(() => true) : fetch(`${http.url}readyz`).then((r) => r.ok); // readyz has no CORS
    this.unopened = (await probe.catch(() => false)) ? this.unopened + 1 : 0;
    if (this.unopened >= triesBeforePolling) this.polling ??= await import("./polling.ts").catch(() => undefined);
  }

  /** After sleep or a change of network, a connection may be dead without a sign. Only a pong proves otherwise. */
  private check(): void {
    if (this.wakeTimer !== undefined) return;
    this.attempt = 0;
    this.send({ type: "ping" });
    this.awaitPong();
  }

  private awaitPong(): void {
    clearTimeout(this.wakeTimer);
    this.wakeTimer = setTimeout(() => this.lost(), wakeTimeout);
  }

  private awake(): void {
    clearTimeout(this.wakeTimer);
    this.wakeTimer = undefined;
  }

  /** Restarts the heartbeat: a silence is followed by a ping, and a silence after that ends the line. */
  private alive(): void {
    this.expect(this.heartbeat.interval_ms, () => {
      this.write({ type: "ping" });
      this.expect(this.heartbeat.timeout_ms, () => this.lost());
    });
  }

  private expect(ms: number, then: () => void): void {
    clearTimeout(this.timer);
    this.timer = setTimeout(then, ms);
  }

  private received(frame: ServerFrame): void {
    this.alive();
    if (this.wakeTimer !== undefined) this.awaitPong(); // it may be behind a long replay
    switch (frame.type) {
      case "pong":
        return this.awake();
      case "ack":
        return this.take(frame.ref)?.resolve(frame as Ack);
      case "error":
        if (!this.isReady || !frame.ref) this.retryAfter = frame.retry_after_ms ?? 0;
        return this.take(frame.ref)?.reject(new ServerError(frame.code, frame.message, frame.retry_after_ms, frame.errors));
      case "ready":
        return this.ready(frame);
      case "first_room":
        this.isAhead = true;
        return this.listener.ahead?.(frame);
      case "checkpoint":
        this.cursor = frame.cursor;
    }
    if (this.isAhead) this.listener.ahead?.(frame);
    else this.listener.notice(frame);
  }

  private ready(frame: Ready): void {
    const { generation } = this;
    this.awake();
    this.isAhead = false;
    this.attempt = this.refusals = 0;
    this.cursor = frame.cursor;
    this.heartbeat = frame.heartbeat;
    this.watching = frame.watching === true;
    this.alive();
    this.listener.notice(frame);
    if (generation !== this.generation) return; // the listener stops a connection that belongs to another user
    this.isReady = true;
    this.scheduleRenewal();
    this.become("online");
  }

  /** A session ends with its token, so a new token needs a new line. The status stays "online" while that opens. */
  scheduleRenewal(): void {
    const { generation, http } = this;
    const { tokens } = http;
    if (!tokens?.renewable || !this.isReady) return;
    clearTimeout(this.tokenTimer);
    const renew = (token: string): void => {
      if (generation !== this.generation) return;
      if (token === this.token) return this.scheduleRenewal();
      this.drop(1000);
      this.expect(wakeTimeout, () => this.lost());
      this.dial(token);
    };
    // If the app has no new token, the server ends the session in time.
    this.tokenTimer = setTimeout(() => void tokens.get().then(renew, () => undefined), Math.max(0, Math.min(tokens.renewAt - Date.now(), maxTimeout)));
  }

  private take(ref = 0): Waiter | undefined {
    const waiter = this.waiters.get(ref);
    this.waiters.delete(ref);
    return waiter;
  }

  private lost(): void {
    const wasReady = this.isReady;
    this.drop(4000);
    this.closed(1006, "", undefined, wasReady);
  }

  /** Forgets the line at once: on a dead network, its close event may take minutes. */
  private drop(code: number): void {
    const { line } = this;
    this.awake();
    clearTimeout(this.tokenTimer);
    this.generation++;
    this.line = null;
    this.isReady = this.isAhead = this.watching = false;
    if (line) {
      line.onopen = line.onmessage = line.onclose = null;
      line.close(code);
    }
    const waiting = [...this.waiters.values()];
    this.waiters.clear();
    for (const w of waiting) w.reject(new OfflineError());
  }

  private closed(code: number, reason: string, tokenError?: unknown, wasReady = this.isReady): void {
    if (this.opening) void this.countUnopened();
    this.opening = false;
    clearTimeout(this.timer);
    this.drop(1000);
    if (code === protocolError || (tokenRefused.includes(code) && !this.mayTryAnotherToken())) {
      this.become("offline");
      return this.listener.ended(code, reason);
    }
    this.timer = setTimeout(() => this.open(), this.retryAfter + backoff(this.attempt++));
    this.notBefore = Math.max(this.notBefore, performance.now() + this.retryAfter);
    this.retryAfter = 0;
    this.become("waiting");
    if (!wasReady) this.listener.failed(tokenError);
  }

  /** A first connection gives up soon. A later one waits longer, for apps that cache a token until its last moment. */
  private mayTryAnotherToken(): boolean {
    const { tokens } = this.http;
    tokens?.invalidate(this.token);
    return tokens?.renewable === true && this.refusals++ < (this.cursor ? 6 : 2);
  }
}
