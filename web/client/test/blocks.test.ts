import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Message, Notice } from "../src/index.ts";
import { FakeServer, problem, wait } from "./fake-server.ts";
import { message, room } from "./make.ts";

let server: FakeServer;
let loads: number;

const list = (...ids: string[]) => ({ users: ids.map((id) => ({ id })), rooms: [] });
const change = (id: string, blocked: boolean): Notice => ({ type: "block_changed", id, blocked });
const blocked = () => [...server.client.core.store.blocked.value].sort();
const post = (id: string, to: string, user: string): Message => message(id, { room: to, user, at: `2026-01-01T00:00:${id}.000Z` });
const roomWith = (m: Message) => room({ id: m.room, last: { id: m.id, at: m.at } });
const entry = (m: Message) => ({ ...roomWith(m), last_message: m, active_at: m.at });

beforeEach(() => {
  vi.useFakeTimers();
  server = new FakeServer();
  loads = 0;
  server.onBlocks = () => (loads++, list("EVE"));
  server.onFrame = (f) => (f.type === "activity" ? { type: "ack", items: [], next: null, rooms: [] } : undefined);
});
afterEach(() => {
  server.client.close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("the list is loaded once, follows events, and is loaded again only if some were missed", async () => {
  await server.accept();
  server.emit(change("MAL", true));
  expect(blocked()).toEqual(["EVE", "MAL"]);
  await server.disconnect();
  await server.accept({ resumed: true });
  server.emit(change("EVE", false));
  expect([blocked(), loads]).toEqual([["MAL"], 1]);
  await server.disconnect();
  await server.accept({ resumed: false });
  expect([blocked(), loads]).toEqual([["EVE"], 2]);
});

test("a late response undoes no change, and does not outlive the client", async () => {
  let respond: (response: unknown) => void = () => undefined;
  server.onBlocks = () => new Promise((resolve) => (respond = resolve));
  await server.accept();
  server.emit(change("EVE", false), change("MAL", true));
  respond(list("EVE", "TOM"));
  await wait(0);
  expect(blocked()).toEqual(["MAL", "TOM"]);

  await server.disconnect();
  await server.accept();
  server.client.close();
  respond(list("EVE"));
  await wait(0);
  expect(blocked()).toEqual([]);
});

test("a failed request is repeated, and then corrects the badge", async () => {
  const errors: string[] = [];
  server.client.on("error", (e) => errors.push(e.operation));
  server.onBlocks = () => (loads++ === 0 ? problem(503, "unavailable") : list("EVE"));
  await server.accept();
  server.emit({ type: "message", ...post("10", "R", "EVE") });
  expect(server.client.unread.getSnapshot()).toBe(1);
  await wait(4000);
  expect([server.client.unread.getSnapshot(), errors]).toEqual([0, ["blocks"]]);
});

test("a blocked user changes neither the order nor the previews of the inbox", async () => {
  const [older, newer, spam] = [post("10", "A", "BOB"), post("11", "B", "BOB"), post("12", "A", "EVE")];
  let items = [entry(newer), entry(older)];
  server.onRequest = ({ path }) => (path === "/inbox" ? { items, next: null } : (items.find((r) => path === `/rooms/${r.id}`) ?? problem(404, "not_found")));
  const shown = () => server.client.inbox.getSnapshot().entries.map((e) => [e.id, e.last_message?.id, e.active_at]);
  const rows = (...ms: Message[]) => ms.map((m) => [m.room, m.id, m.at]);
  server.client.inbox.subscribe(() => undefined);
  await server.accept({ rooms: [roomWith(older), roomWith(newer)] });
  await wait(1000);
  server.emit({ type: "message", ...spam });
  expect(shown()).toEqual(rows(newer, older));

  items = [entry(spam), entry(newer)];
  server.emit(change("EVE", false));
  await wait(1000);
  expect(shown()).toEqual(rows(spam, newer));

  items = [entry(newer), entry(older)];
  server.emit(change("EVE", true));
  await wait(1000);
  expect(shown()).toEqual(rows(newer, older));
  const next = post("13", "A", "BOB");
  server.emit({ type: "message", ...next });
  expect(shown()).toEqual(rows(next, newer));
});
