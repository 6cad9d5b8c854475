import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Notice, NotificationSettings } from "../src/index.ts";
import { FakeServer, problem, wait, type Request } from "./fake-server.ts";
import { me } from "./make.ts";

let server: FakeServer;

const night = { from: "22:00", to: "07:00", time_zone: "UTC" };
const account = (rooms: object[] = [], notifications: NotificationSettings = {}) => ({ notifications, rooms });
const snapshot = () => server.client.preferences.getSnapshot();
const writes = () => server.requests.filter((r) => r.method !== "GET").map((r) => [r.path, r.body]);
const changed = (field: "level" | "muted" | "read_up_to", more: object = {}): Notice => ({ type: "room_preferences_changed", room: "R", field, ...more });

/** Delays the responses. Returns a function that gives the oldest one. */
function hold(): (response: unknown) => Promise<unknown> {
  const waiting: ((response: unknown) => void)[] = [];
  server.onRequest = () => new Promise((resolve) => waiting.push(resolve));
  return (response) => (waiting.shift()!(response), wait(0));
}

beforeEach(() => {
  vi.useFakeTimers();
  server = new FakeServer();
  server.onRequest = () => account();
  server.client.preferences.subscribe(() => undefined);
});

afterEach(async () => {
  server.client.close();
  await wait(1000);
  expect(vi.getTimerCount()).toBe(0);
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("an event changes only the field that it names", async () => {
  server.onRequest = () => account([{ room: "R", level: "all", muted: true }], { level: "nothing" });
  await server.accept();
  server.emit(changed("read_up_to", { read_up_to: "05" }), changed("muted"));
  expect(snapshot()).toEqual({ loaded: true, settings: { level: "nothing" }, rooms: { R: { level: "all", readUpTo: "05" } } });
});

test("changes made offline show at once, and keep what other devices changed", async () => {
  server.client.preferences.setRoom("R", { muted: true });
  server.client.preferences.setSettings({ level: "all" });
  expect(snapshot()).toEqual({ loaded: false, settings: { level: "all" }, rooms: { R: { muted: true } } });
  server.onRequest = () => account([{ room: "R", level: "nothing" }], { quiet_hours: night });
  await server.accept();
  expect(writes()).toEqual([["/rooms/R/preferences", { muted: true }], ["/me/preferences/notifications", { level: "all", quiet_hours: night }]]);
  expect(snapshot()).toEqual({ loaded: true, settings: { level: "all", quiet_hours: night }, rooms: { R: { level: "nothing", muted: true } } });
  server.client.preferences.setSettings({ quiet_hours: null });
  await wait(0);
  expect(writes().at(-1)).toEqual(["/me/preferences/notifications", { level: "all" }]);
});

test("a slow response undoes neither an event nor a later change", async () => {
  const respond = hold();
  await server.accept();
  server.emit(changed("muted", { muted: true }));
  await respond(account());
  expect(snapshot().rooms).toEqual({ R: { muted: true } });

  server.client.preferences.setRoom("R", { level: "all" });
  await wait(0);
  server.emit(changed("level", { level: "all" }), changed("level", { level: "mentions" }));
  await respond({});
  expect(snapshot().rooms["R"]?.level).toBe("mentions");

  server.client.preferences.setRoom("R", { readUpTo: "05" });
  await wait(0);
  server.client.preferences.setRoom("R", { readUpTo: "" });
  await respond({});
  expect(snapshot().rooms["R"]?.readUpTo).toBeUndefined();
  await respond({});
  expect(writes().slice(1).map(([, body]) => body)).toEqual([{ read_up_to: "05" }, { read_up_to: "" }]);
});

test("an outage delays a change, and a refusal undoes it", async () => {
  const errors = vi.fn();
  server.client.on("error", errors);
  await server.accept();
  server.onRequest = () => problem(503, "unavailable");
  server.client.preferences.setRoom("gone", { muted: true });
  server.client.preferences.setRoom("R", { muted: true });
  await wait(5000);
  expect(Object.keys(snapshot().rooms)).toEqual(["gone", "R"]);
  server.onRequest = ({ path }: Request) => (path.includes("gone") ? problem(404, "not_found") : {});
  await wait(20_000);
  expect(snapshot().rooms).toEqual({ R: { muted: true } });
  expect(errors.mock.calls).toMatchObject([[{ operation: "preferences" }]]);
});

test("they load again only if events may be missing", async () => {
  await server.accept();
  server.onRequest = () => account([{ room: "R", muted: true }]);
  await server.disconnect();
  await server.accept({ resumed: true });
  expect(snapshot().rooms).toEqual({});
  await server.disconnect();
  await server.accept();
  expect(snapshot().rooms).toEqual({ R: { muted: true } });
});

test("nothing of one user reaches the next", async () => {
  const respond = hold();
  await server.accept();
  server.client.preferences.setRoom("R", { muted: true });
  await server.disconnect();
  const bob = { user: { ...me, id: "BOB" } };
  await server.accept(bob);
  await server.accept(bob);
  await respond(account([{ room: "R", level: "all" }]));
  await respond(account());
  expect(snapshot()).toEqual({ loaded: true, settings: {}, rooms: {} });
  expect(writes()).toEqual([]);
});

test("the preferences of a room return with the user, and other members cause no request", async () => {
  server.client.on("error", () => undefined); // the room itself is not served
  await server.accept();
  server.onRequest = (r) => (r.path === "/me/preferences" ? account([{ room: "Q", muted: true }]) : problem(404, "not_found"));
  server.emit({ type: "member_joined", room: "R", user: "OTHER", role: "member" } as Notice);
  await wait(1000);
  expect(snapshot().rooms).toEqual({});
  server.emit({ type: "member_joined", room: "Q", user: me.id, role: "member" } as Notice);
  await wait(1000);
  expect(snapshot().rooms).toEqual({ Q: { muted: true } });
});

test.each([null, "default", false, ""] as const)("%j removes any field", async (none) => {
  server.onRequest = () => account([{ room: "R", level: "all", muted: true, read_up_to: "05" }], { level: "all", quiet_hours: night });
  await server.accept();
  server.client.preferences.setRoom("R", { level: none, muted: none, readUpTo: none });
  server.client.preferences.setSettings({ level: none, quiet_hours: none });
  await wait(0);
  expect(writes().map(([, body]) => body)).toEqual([{ level: "default" }, { muted: false }, { read_up_to: "" }, { quiet_hours: night }, {}]);
  expect(snapshot()).toEqual({ loaded: true, settings: {}, rooms: {} });
});
