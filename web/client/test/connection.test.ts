import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { OfflineError, ServerError } from "../src/protocol/errors.ts";
import { backoff } from "../src/transport/backoff.ts";
import { Connection } from "../src/transport/connection.ts";
import { Http } from "../src/transport/http.ts";
import { ready } from "./make.ts";

/** The sockets that were opened, and what was sent on them. */
class FakeSocket {
  static all: FakeSocket[] = [];
  static get last(): FakeSocket {
    return FakeSocket.all.at(-1)!;
  }
  readonly sent: Record<string, unknown>[] = [];
  closedWith = 0;
  readyState = 1;
  onopen: (() => void) | null = null;
  onmessage: ((e: { data: string }) => void) | null = null;
  onclose: ((e: { code: number; reason: string }) => void) | null = null;
  constructor(readonly url: string) {
    FakeSocket.all.push(this);
  }
  send(data: string): void {
    this.sent.push(JSON.parse(data) as Record<string, unknown>);
  }
  close(code: number): void {
    this.closedWith = code;
  }
  tell(frame: object): void {
    this.onmessage?.({ data: JSON.stringify(frame) });
  }
}

let log: string[];
let connection: Connection;

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("WebSocket", FakeSocket);
  vi.stubGlobal("fetch", () => Promise.reject(new Error("no server")));
  FakeSocket.all = [];
  log = [];
  connection = new Connection(new Http("http://x"), {
    notice: (n) => void log.push(n.type),
    status: (s) => void log.push(s),
    ended: (code) => void log.push(`ended ${code}`),
    failed: () => void log.push("refused"),
  });
});

afterEach(() => {
  connection.stop();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("the page opts out of the read markers of others", () => {
  connection.start();
  expect(FakeSocket.last.url).toBe("ws://x/api/v1/ws?markers=direct");
});

function goOnline(): void {
  connection.start();
  FakeSocket.last.onopen?.();
  FakeSocket.last.tell(ready({ cursor: "c1" }));
}

test("nothing is sent on a socket that the server is closing", async () => {
  goOnline();
  FakeSocket.last.readyState = 2;
  const request = connection.request({ type: "ping" });
  expect(FakeSocket.last.sent).toEqual([{ type: "hello" }]);
  FakeSocket.last.onclose?.({ code: 1001, reason: "" });
  await expect(request).rejects.toBeInstanceOf(OfflineError);
});

test("a lost connection is opened again with the last cursor, and goes on", () => {
  goOnline();
  expect(FakeSocket.last.sent).toEqual([{ type: "hello" }]);
  FakeSocket.last.tell({ type: "checkpoint", cursor: "c2" });
  FakeSocket.last.onclose?.({ code: 1006, reason: "" });
  expect(log.at(-1)).toBe("waiting");
  vi.advanceTimersToNextTimer();
  FakeSocket.last.onopen?.();
  expect(FakeSocket.all).toHaveLength(2);
  expect(FakeSocket.last.sent).toEqual([{ type: "hello", cursor: "c2" }]);
});

test("silence is asked about, and then ends the connection", () => {
  goOnline();
  const socket = FakeSocket.last;
  vi.advanceTimersByTime(25_000);
  expect(socket.sent.at(-1)).toEqual({ type: "ping" });
  socket.tell({ type: "pong" });
  vi.advanceTimersByTime(25_000 + 19_999);
  expect(socket.closedWith).toBe(0);
  vi.advanceTimersByTime(1);
  expect(socket.closedWith).toBe(4000);
  expect(log.at(-1)).toBe("waiting");
});

test("acks and errors answer their requests; a lost connection answers all", async () => {
  goOnline();
  const [a, b, c] = [1, 2, 3].map(() => connection.request({ type: "typing", room: "R" }));
  FakeSocket.last.tell({ type: "error", ref: 2, code: "forbidden", message: "no" });
  FakeSocket.last.tell({ type: "ack", ref: 1, id: "01" });
  const lost = expect(c).rejects.toBeInstanceOf(OfflineError);
  FakeSocket.last.onclose?.({ code: 1001, reason: "" });
  await expect(a).resolves.toMatchObject({ id: "01" });
  await expect(b).rejects.toBeInstanceOf(ServerError);
  await lost;
  await expect(connection.request({ type: "ping" })).rejects.toBeInstanceOf(OfflineError);
});

test.each([4001, 4002, 4009])("close code %i is final", (code) => {
  goOnline();
  FakeSocket.last.onclose?.({ code, reason: "" });
  vi.advanceTimersByTime(120_000);
  expect(log.at(-1)).toBe(`ended ${code}`);
  expect(FakeSocket.all).toHaveLength(1);
});

test("a try that fails before it is ready is told of, and hurrying tries at once", () => {
  connection.start();
  FakeSocket.last.onclose?.({ code: 1006, reason: "" });
  expect(log.slice(-2)).toEqual(["waiting", "refused"]);
  connection.wake();
  expect(FakeSocket.all).toHaveLength(2);
});

test("after sleep a connection that does not answer is given up within seconds", () => {
  goOnline();
  const socket = FakeSocket.last;
  connection.wake();
  expect(socket.sent.at(-1)).toEqual({ type: "ping" });
  socket.tell({ type: "checkpoint", cursor: "c2" }); // from before the sleep
  vi.advanceTimersByTime(2000);
  connection.wake(); // no later end for being asked again
  expect(socket.sent.filter((f) => f["type"] === "ping")).toHaveLength(1);
  vi.advanceTimersByTime(2000);
  expect(socket.closedWith).toBe(4000);
  vi.advanceTimersByTime(500);
  expect(FakeSocket.all).toHaveLength(2);
});

test("after sleep a connection that answers stays", () => {
  goOnline();
  connection.wake();
  FakeSocket.last.tell({ type: "pong" });
  vi.advanceTimersByTime(20_000);
  expect(FakeSocket.last.closedWith).toBe(0);
  expect(FakeSocket.all).toHaveLength(1);
});

test("a try that was begun before the sleep is given up as soon", () => {
  connection.start();
  connection.wake();
  vi.advanceTimersByTime(4500);
  expect(FakeSocket.all).toHaveLength(2);
});

test("backoff doubles up to half a minute, half of it jitter", () => {
  expect([0, 1, 2, 10, 9999].map((n) => backoff(n, () => 1))).toEqual([500, 1000, 2000, 30_000, 30_000]);
  expect(backoff(3, () => 0)).toBe(2000);
});

test("a node that stops says when to return, and the next one may take a minute", () => {
  goOnline();
  FakeSocket.last.tell({ type: "error", code: "unavailable", message: "", retry_after_ms: 9000 });
  FakeSocket.last.onclose?.({ code: 1001, reason: "" });
  vi.advanceTimersByTime(9000);
  expect(FakeSocket.all).toHaveLength(1);
  vi.advanceTimersByTime(500);
  FakeSocket.last.onopen?.();
  vi.advanceTimersByTime(59_000);
  expect(FakeSocket.all).toHaveLength(2);
  vi.advanceTimersByTime(3000);
  expect(FakeSocket.all).toHaveLength(3);
});
