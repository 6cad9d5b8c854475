// @vitest-environment happy-dom
import { ServerError, type Message } from "@klatch/client";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { at, me, message, ready, room } from "../../client/test/make.ts";
import { Notifier } from "../../src/features/notifications/notifier.ts";
import { isQuiet, notifies } from "../../src/features/notifications/rule.ts";
import { throttle } from "../../src/features/notifications/throttle.ts";
import { Chat } from "../../src/state/chat.ts";
import { personalOf } from "../../src/state/personal.ts";

let chat: Chat;

beforeEach(() => {
  vi.useFakeTimers({ now: Date.parse(at) + 1000 });
  chat = new Chat(() => undefined);
  chat.store.apply(ready({ rooms: [room(), room({ id: "D", direct: true })], at: new Date().toISOString() }));
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const plain = message("1");
const mention = message("1", { mentions: [me.id] });
const direct = message("1", { room: "D" });
const isCall = (m: Message): Promise<boolean> => notifies(chat, m, (root) => Promise.resolve(root === "followed"));

test("mentions and direct messages of others call, and only while they are new", async () => {
  expect(await isCall(plain)).toBe(false);
  expect(await isCall(mention)).toBe(true);
  expect(await isCall(message("1", { everyone: true }))).toBe(true);
  expect(await isCall(direct)).toBe(true);
  expect(await isCall(message("1", { room: "D", user: me.id }))).toBe(false);
  vi.advanceTimersByTime(3_600_000);
  expect(await isCall(direct)).toBe(false);
});

test("nothing notifies during a pause, which ends by itself", async () => {
  personalOf(chat).apply({ type: "pause_changed", until: new Date(Date.now() + 60_000).toISOString() });
  expect(await isCall(direct)).toBe(false);
  vi.advanceTimersByTime(60_000);
  expect(await isCall(direct)).toBe(true);
});

test("what is new is decided by the server's clock", async () => {
  for (const minutes of [-30, 30]) {
    vi.setSystemTime(Date.parse(at) + minutes * 60_000);
    chat.store.apply(ready({ rooms: [room({ id: "D", direct: true })], at }));
    expect(await isCall(direct)).toBe(true);
  }
});

test.each([
  ["all", [true, true]],
  ["mentions", [false, true]],
  ["nothing", [false, false]],
] as const)("of a room people are notified of %s", async (level, calls) => {
  chat.roomPreferences.set("R", { level });
  expect(await Promise.all([plain, mention].map(isCall))).toEqual(calls);
  chat.roomPreferences.set("R", { muted: true });
  expect(await isCall(mention)).toBe(false);
});

test("a followed thread notifies in a muted room", async () => {
  chat.roomPreferences.set("R", { muted: true });
  expect(await Promise.all(["followed", "other"].map((reply_to) => isCall(message("1", { reply_to }))))).toEqual([true, false]);
});

test.each([{ muted: true }, { level: "mentions" }] as const)("in a direct room with %j, the server says whether the user has joined a thread", async (preference) => {
  const request = vi.fn(async (_: string, path: string) => (path === "/rooms/D/messages/joined/notification" ? { reason: "reply" } : {}));
  chat.client.api.request = request as typeof chat.client.api.request;
  const replies = ["joined", "other"].map((id) => message(id, { room: "D", reply_to: "followed", thread_only: true }));
  expect(await Promise.all(replies.map(isCall))).toEqual([true, true]);
  expect(request).not.toHaveBeenCalled();
  chat.roomPreferences.set("D", preference);
  expect(await Promise.all([...replies, direct].map(isCall))).toEqual([true, false, false]);
  request.mockRejectedValue(new ServerError("unavailable", ""));
  expect(await isCall(replies[1]!)).toBe(true);
});

test("of a muted room only mentions are counted", () => {
  chat.store.apply(ready({ rooms: [room({ unread: 5, mentions: 2 }), room({ id: "D", direct: true, unread: 1 })] }));
  expect(chat.roomPreferences.unread.value).toBe(6);
  chat.roomPreferences.set("R", { muted: true });
  expect(chat.roomPreferences.unread.value).toBe(3);
});

test("a reply notifies in a followed thread, and with the level all also if the room shows it", async () => {
  const replies = [message("1", { reply_to: "followed", thread_only: true }), message("1", { reply_to: "other" }), message("1", { reply_to: "other", thread_only: true })];
  expect(await Promise.all(replies.map(isCall))).toEqual([true, false, false]);
  chat.roomPreferences.set("R", { level: "all" });
  expect(await Promise.all(replies.map(isCall))).toEqual([true, true, false]);
});

test("the account's level applies to rooms without their own, and its quiet hours to all", async () => {
  const { account } = chat.roomPreferences;
  const calls = () => Promise.all([plain, mention, direct].map(isCall));
  account.setSettings({ level: "all" });
  expect(await calls()).toEqual([true, true, true]);
  account.setSettings({ level: "nothing" });
  expect(await calls()).toEqual([false, false, false]);
  account.setRoom("D", { level: "all" });
  expect(await calls()).toEqual([false, false, true]);
  account.setSettings({ quiet_hours: { from: "03:00", to: "03:05", time_zone: "UTC" } });
  expect(await calls()).toEqual([false, false, false]);
});

test.each([
  ["2026-01-01T20:59Z", false],
  ["2026-01-01T21:00Z", true],
  ["2026-01-01T23:00Z", true],
  ["2026-01-01T05:59Z", true],
  ["2026-01-01T06:00Z", false],
  ["2026-07-01T05:00Z", false],
  ["2026-07-01T20:00Z", true],
])("%s is within a night in Berlin: %s", (time, quiet) => {
  expect(isQuiet({ from: "22:00", to: "07:00", time_zone: "Europe/Berlin" }, Date.parse(time))).toBe(quiet);
});

test.each([
  ["2026-01-09T22:59Z", false],
  ["2026-01-09T23:00Z", true],
  ["2026-01-11T22:59Z", true],
  ["2026-01-11T23:00Z", false],
])("%s is within a weekend in Berlin: %s", (time, quiet) => {
  expect(isQuiet({ from: "12:00", to: "13:00", time_zone: "Europe/Berlin", all_day: ["sat", "sun"] }, Date.parse(time))).toBe(quiet);
});

test("a burst causes a run at once and one after its last call", () => {
  const action = vi.fn();
  const call = throttle(2000, action);
  for (let i = 0; i < 3; i++) call();
  expect(action).toHaveBeenCalledTimes(1);
  vi.advanceTimersByTime(10_000);
  expect(action).toHaveBeenCalledTimes(2);
});

test("at a start, the notifications of messages that were deleted meanwhile close", async () => {
  const closed = new Set<string>();
  const shown = ["kept", "deleted", "purged"].map((id) => ({ tag: "R", data: { room: "R", message: id }, close: () => closed.add(id) }));
  vi.stubGlobal("navigator", { serviceWorker: { getRegistration: async () => ({ getNotifications: async () => shown }) } });
  vi.stubGlobal("fetch", () => new Promise(() => undefined));
  chat.client.api.message = async (_, id) => (id === "purged" ? Promise.reject(new ServerError("not_found", "")) : message(id, { deleted: id === "deleted" }));
  chat.store.connection.value = "online";
  new Notifier(chat);
  await vi.advanceTimersByTimeAsync(1000);
  expect([...closed]).toEqual(["deleted", "purged"]);
});

test("the notification of a stream whose start was read stays until the user returns", async () => {
  const close = vi.fn();
  const shown = [{ tag: "D", data: { room: "D", message: "1" }, close }];
  vi.stubGlobal("navigator", { serviceWorker: { getRegistration: async () => ({ getNotifications: async () => shown }) } });
  vi.stubGlobal("fetch", () => new Promise(() => undefined));
  const focus = vi.spyOn(document, "hasFocus").mockReturnValue(false);
  const notifier = new Notifier(chat);
  await vi.advanceTimersByTimeAsync(1000);
  chat.store.rooms.markRead("D", "1");
  notifier.arrived(message("1", { room: "D", stream: "finished" }));
  await vi.advanceTimersByTimeAsync(1000);
  expect(close).not.toHaveBeenCalled();
  focus.mockReturnValue(true);
  window.dispatchEvent(new Event("keydown"));
  window.dispatchEvent(new Event("focus"));
  await vi.advanceTimersByTimeAsync(1000);
  expect(close).toHaveBeenCalled();
  focus.mockRestore();
});
