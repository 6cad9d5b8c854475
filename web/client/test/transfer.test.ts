// Validators and compression of `get` frames.

import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { ClientOptions } from "../src/index.ts";
import { FakeServer, wait } from "./fake-server.ts";

let server: FakeServer;

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => {
  server.client.close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function connect(options: Partial<ClientOptions>): Promise<void> {
  server = new FakeServer({ watch: true, ...options });
  server.client.on("error", () => undefined);
  await server.accept({ watching: true });
  await wait(10);
}

/** Begins a read, and returns its frame. */
async function begin(path: string) {
  const result = server.client.api.request("GET", path).catch((e: unknown) => e);
  await wait(1);
  const frame = server.socket.sent.at(-1)!;
  return { frame, result, ack: (response: object) => ({ type: "ack", ref: frame.ref, responses: [response] }) };
}

async function get(path: string, response: object = { status: 200, body: "plain" }, delay = 0) {
  const { frame, result, ack } = await begin(path);
  await wait(delay);
  server.socket.emit(ack(response));
  return { etags: frame["etags"], compress: frame["compress"], body: await result };
}

const tagged = (etag: string, body: unknown = [etag]) => ({ status: 200, etag, body });
const emitBinary = (data: Uint8Array): void => server.socket.onmessage!({ data: data as never });

test("both are off by default", async () => {
  vi.stubGlobal("navigator", { connection: { saveData: true } });
  await connect({});
  expect(await get("/a")).toEqual({ body: "plain" });
});

test("a confirmed body is a copy of the latest, and any other response ends it", async () => {
  await connect({ validators: true });
  expect(await get("/a", tagged("1"))).toEqual({ etags: [""], body: ["1"] });
  ((await get("/a", tagged("2"))).body as string[]).pop();
  expect(await get("/a", { status: 304 })).toEqual({ etags: ["2"], body: ["2"] });
  expect(await get("/a")).toEqual({ etags: ["2"], body: "plain" }); // a response without an ETag
  expect((await get("/a")).etags).toEqual([""]);
  expect((await get("/rooms/R/messages?before=01")).etags).toBeUndefined();
});

test("old bodies are evicted, even during their request, and close forgets all", async () => {
  await connect({ validators: true });
  for (const path of ["/a", "/b"]) await get(path, tagged("1"));
  const slow = await begin("/a");
  for (let i = 0; i < 5; i++) await get(`/large${i}`, tagged("L", "x".repeat(500_000)));
  server.socket.emit(slow.ack({ status: 304 }));
  expect(await slow.result).toEqual(["1"]);
  expect([(await get("/b")).etags, (await get("/large4")).etags]).toEqual([[""], ["L"]]);
  server.client.close();
  void server.client.connect();
  await server.accept({ watching: true });
  await wait(10);
  expect((await get("/a")).etags).toEqual([""]);
});

test("only a slow or metered link asks for compression", async () => {
  await connect({ compress: "auto" });
  const asked = [];
  for (const delay of [300, 300, 20, 300, 300]) asked.push(Boolean((await get("/a", undefined, delay)).compress));
  expect(asked).toEqual([false, false, true, false, false]);
  vi.stubGlobal("navigator", { connection: { type: "cellular" } });
  expect((await get("/a")).compress).toBe(true);
});

test("frames and the close wait for a compressed frame before them", async () => {
  await connect({ compress: true });
  const { result, ack } = await begin("/a");
  const seen: string[] = [];
  server.client.on("event", (n) => seen.push(n.type));
  const closed = new Promise((done) => server.client.on("status", done));
  emitBinary(gzipSync(JSON.stringify(ack({ status: 200, body: "tea 🫖" }))));
  server.emit({ type: "emoji_changed" }, { type: "groups_changed" });
  server.socket.onclose!({ code: 1006, reason: "" });
  expect(seen).toEqual([]);
  expect([await result, await closed, seen]).toEqual(["tea 🫖", "waiting", ["emoji_changed", "groups_changed"]]);
});

test("a damaged frame ends the line before a later checkpoint, and the read goes over HTTP", async () => {
  await connect({ compress: true });
  server.onRequest = () => "http";
  const { result } = await begin("/a");
  emitBinary(gzipSync("{}").subarray(0, 12));
  server.emit({ type: "checkpoint", cursor: "later" });
  expect(await result).toBe("http");
  expect(server.client.cursor).not.toBe("later");
});
