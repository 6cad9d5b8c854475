import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Message, StoredPost, Thread, TimelineStore } from "../src/index.ts";
import { asideData } from "../src/state/aside.ts";
import { timelineKey } from "../src/state/timeline-key.ts";
import { FakeServer, problem, wait } from "./fake-server.ts";
import { at, me, message, page, room, storeWithRoom } from "./make.ts";

let server: FakeServer;
let stored: Message[];

const reply = (id: string, more: Partial<Message> = {}): Message => message(id, { reply_to: "01", thread_only: true, ...more });
const summary = (replies: number, id: string): Thread => ({ replies, last: { id, at }, participants: ["OTHER"] });
const ids = (store: TimelineStore): string[] => store.getSnapshot().messages.map((m) => m.id || m.status);
const posts = () => server.socket.sent.filter((f) => f.type === "post");

async function open(store: TimelineStore): Promise<TimelineStore> {
  store.subscribe(() => undefined);
  await wait(0);
  return store;
}

beforeEach(async () => {
  vi.useFakeTimers();
  stored = [message("01", { thread: summary(3, "05") }), reply("02"), message("03"), reply("04", { thread_only: false }), reply("05")];
  server = new FakeServer();
  server.client.on("error", () => undefined);
  server.onRequest = ({ path, query }) => {
    const [, id, replies] = /^\/rooms\/R\/messages(?:\/(\w+))?(\/replies)?$/.exec(path) ?? [];
    if (!path.startsWith("/rooms/R/messages")) return problem(404, "not_found");
    if (!id) return { items: stored.filter((m) => !m.thread_only || !query.has("collapsed")), prev: null, next: null };
    if (!replies) return stored.find((m) => m.id === id) ?? problem(404, "not_found");
    const all = stored.filter((m) => m.reply_to === id && m.id < (query.get("before") ?? "~"));
    return { items: all.slice(-2), prev: all.length > 2 ? all.at(-2)!.id : null, next: null };
  };
  await server.accept();
});

afterEach(() => {
  server.client.close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("a room asks for collapsed pages, and a thread pages back to its root", async () => {
  expect(ids(await open(server.client.timeline("R")))).toEqual(["01", "03", "04"]);
  expect(server.requests.find((r) => r.path === "/rooms/R/messages")?.query.get("collapsed")).toBe("true");
  const thread = await open(server.client.thread("general", "01"));
  expect([ids(thread), thread.getSnapshot().hasOlder]).toEqual([["04", "05"], true]);
  await thread.loadOlder();
  expect([ids(thread), thread.getSnapshot().hasOlder]).toEqual([["01", "02", "04", "05"], false]);
});

test("events reach the room and the thread that they belong to", async () => {
  const [timeline, thread] = [await open(server.client.timeline("R")), await open(server.client.thread("R", "01"))];
  server.emit(
    { type: "message", ...reply("06") },
    { type: "message", ...message("07") },
    { type: "message", ...reply("08", { reply_to: "03" }) },
    { type: "message", ...reply("09", { thread_only: false, data: asideData }) },
    { type: "message_edited", room: "R", id: "04", user: "OTHER", body: "edited", edited_at: at },
    { type: "thread_updated", room: "R", id: "01", thread: summary(5, "09") },
  );
  expect([ids(timeline), ids(thread)]).toEqual([["01", "03", "04", "07"], ["04", "05", "06", "09"]]);
  for (const store of [timeline, thread]) expect(store.getSnapshot().messages.find((m) => m.id === "04")?.body).toBe("edited");
  const root = () => timeline.getSnapshot().messages[0]!;
  server.emit({ type: "message", ...message("01") }); // a repeat, without the summary
  expect(root().thread?.replies).toBe(5);
  server.emit({ type: "message_deleted", room: "R", id: "01" }, { type: "thread_updated", room: "R", id: "01", thread: summary(4, "06") });
  expect([root().deleted, root().thread?.replies]).toEqual([true, 4]);
  server.emit({ type: "thread_updated", room: "R", id: "01" });
  expect(root()).not.toHaveProperty("thread");
});

test("a summary that arrives before its page is kept", () => {
  const store = storeWithRoom();
  const t = store.timeline("R");
  store.apply({ type: "thread_updated", room: "R", id: "01", thread: summary(1, "02") });
  t.addNewest(page(["01"]));
  expect(t.message("01")?.thread?.replies).toBe(1);
});

test("a thread is loaded again after a reset", async () => {
  const thread = await open(server.client.thread("R", "01"));
  stored.push(reply("06"));
  server.emit({ type: "reset", reason: "" });
  await wait(0);
  expect(ids(thread)).toEqual(["05", "06"]);
});

test("a thread without a root has an error, and is not requested again and again", async () => {
  const thread = await open(server.client.thread("R", "99"));
  await wait(20_000);
  expect(thread.getSnapshot()).toMatchObject({ loading: false, error: { code: "not_found" } });
  expect(server.requests.filter((r) => r.path.endsWith("/99"))).toHaveLength(1);
});

test("an unsent reply is in its thread, even one that is opened later, and not in the room", async () => {
  const timeline = await open(server.client.timeline("R"));
  const kept: StoredPost[] = [];
  server.client.core.outbox.storage = { putPost: (p) => kept.push(p), dropPost: () => undefined };
  void server.client.send("R", { body: "mine", replyTo: "01", threadOnly: true, data: { mine: 1 } });
  const thread = await open(server.client.thread("R", "01"));
  expect([ids(timeline), ids(thread)]).toEqual([["01", "03", "04"], ["04", "05", "pending"]]);
  expect(posts()).toMatchObject([{ reply_to: "01", thread_only: true, data: { mine: 1 } }]);
  expect(kept).toMatchObject([{ replyTo: "01", threadOnly: true }]);
  server.socket.emit({ type: "ack", ref: posts()[0]!.ref, id: "06", at });
  await wait(0);
  server.emit({ type: "message", ...reply("06", { user: me.id, nonce: kept[0]!.nonce }) });
  expect([ids(timeline), ids(thread)]).toEqual([["01", "03", "04"], ["04", "05", "06"]]);
});

test("a stored reply is repeated exactly as its version sent it", async () => {
  const thread = await open(server.client.thread("R", "01"));
  const post = { room: "R", body: "stored", replyTo: "01", at: new Date().toISOString() };
  server.onFrame = (f) => (f.type === "post" ? { type: "ack", id: `1${posts().length}`, at } : undefined);
  server.client.core.outbox.restore([{ ...post, nonce: "old", seq: 1, aside: true }, { ...post, nonce: "new", seq: 2, threadOnly: true }]);
  expect(ids(thread)).toEqual(["04", "05", "pending", "pending"]);
  await wait(0);
  expect(posts().map((f) => [f["data"], f["thread_only"]])).toEqual([[asideData, undefined], [undefined, true]]);
  expect(ids(thread)).toEqual(["04", "05", "11", "12"]);
});

test("threads that nobody shows are dropped, and one with a listener is not", async () => {
  const { store } = server.client.core;
  const thread = await open(server.client.thread("R", "01"));
  const other = store.timeline(timelineKey("R", "03"));
  for (let i = 100; i < 200; i++) store.timeline(timelineKey("R", String(i)));
  expect(store.timeline(timelineKey("R", "03"))).not.toBe(other);
  expect(ids(thread)).toEqual(["04", "05"]);
});

test("a busy thread does not fill its room's timeline", () => {
  const store = storeWithRoom();
  const t = store.timeline("R");
  t.addNewest(page(["01"]));
  for (let i = 1000; i < 5000; i++) t.arrived(reply(String(i)));
  expect(t.repliesTo("01").length).toBeLessThan(1500);
  expect(t.rows.value.map((e) => e.key)).toEqual(["01"]);
});

test("the end of a room includes the replies that its pages omit", () => {
  const store = storeWithRoom(room({ last: { id: "09", at } }));
  expect(store.endOf("R")).toBe("");
  store.timeline("R").addNewest(page(["01"]));
  expect(store.endOf("R")).toBe("09");
});
