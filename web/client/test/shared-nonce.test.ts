// A nonce identifies a post within its room, so an app may use the same one in several rooms.

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { StoredPost } from "../src/index.ts";
import { FakeServer, wait } from "./fake-server.ts";
import { at, me, message, room } from "./make.ts";

let server: FakeServer;

const hello = { body: "Hello", nonce: "hello" };
const posts = () => server.socket.sent.filter((f) => f.type === "post");
const unsent = (id: string) => server.client.core.store.timeline(id).unsent;

async function start(): Promise<void> {
  server = new FakeServer();
  await server.accept({ rooms: ["R", "S"].map((id) => room({ id })) });
}

beforeEach(() => (vi.useFakeTimers(), start()));
afterEach(() => {
  server.client.close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("each room gets one message, whose echo replaces its pending row", async () => {
  const sent = Promise.all(["R", "S", "S"].map((id) => server.client.send(id, hello)));
  await wait(0);
  expect(posts()).toMatchObject([{ room: "R", ...hello }, { room: "S", ...hello }]);
  server.emit({ type: "message", ...message("01", { room: "S", user: me.id, ...hello }) });
  await wait(0);
  expect([unsent("R").length, unsent("S").length]).toEqual([1, 0]);
  posts().forEach(({ ref }, i) => server.socket.emit({ type: "ack", ref, id: `0${i}`, at }));
  expect((await sent).map((m) => `${m.room} ${m.id} ${m.nonce}`)).toEqual(["R 00 hello", "S 01 hello", "S 01 hello"]);
});

test("failed posts are stored, discarded and retried separately", async () => {
  const stored = new Map<string, StoredPost>();
  server.client.core.outbox.storage = { putPost: (p) => stored.set(p.nonce, p), dropPost: (nonce) => stored.delete(nonce) };
  server.onFrame = () => ({ type: "error", code: "forbidden" });
  for (const id of ["R", "S"]) await expect(server.client.send(id, hello)).rejects.toMatchObject({ code: "forbidden" });
  server.client.close();
  await start();
  server.client.core.outbox.restore([...stored.values()]);
  server.client.discard(unsent("R")[0]!.key);
  server.client.retry(unsent("S")[0]!.key);
  await wait(0);
  expect(posts()).toMatchObject([{ room: "S", ...hello }]);
});

test("each aborted stream continues under its own writer's name", async () => {
  server.onFrame = (f) => ({ type: "ack", id: `0${f.ref}`, at });
  for (let attempt = 0; attempt < 2; attempt++) {
    const writers = ["R", "S"].map((id) => server.client.stream(id, hello));
    await Promise.all(writers.map((w) => w.started));
    for (const w of writers) w.abort();
  }
  const [r, s, ...repeats] = posts().map((f) => f["writer"]);
  expect(repeats).toEqual([r, s]);
});
