// @vitest-environment happy-dom
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { at, me, message, ready, room } from "../../client/test/make.ts";
import { isCall } from "../../src/features/notifications/notifier.ts";
import { Chat } from "../../src/state/chat.ts";

let chat: Chat;

beforeEach(() => {
  vi.useFakeTimers({ now: Date.parse(at) + 1000 });
  chat = new Chat(() => undefined);
  chat.store.apply(ready({ rooms: [room(), room({ id: "D", direct: true })], at: new Date().toISOString() }));
});

afterEach(() => vi.useRealTimers());

const plain = message("1");
const mention = message("1", { mentions: [me.id] });
const direct = message("1", { room: "D" });

test("mentions and direct messages of others call, and only while they are new", () => {
  expect(isCall(chat, plain)).toBe(false);
  expect(isCall(chat, mention)).toBe(true);
  expect(isCall(chat, message("1", { everyone: true }))).toBe(true);
  expect(isCall(chat, direct)).toBe(true);
  expect(isCall(chat, message("1", { room: "D", user: me.id }))).toBe(false);
  vi.advanceTimersByTime(3_600_000);
  expect(isCall(chat, direct)).toBe(false);
});

test("what is new is decided by the server's clock", () => {
  for (const minutes of [-30, 30]) {
    vi.setSystemTime(Date.parse(at) + minutes * 60_000);
    chat.store.apply(ready({ rooms: [room({ id: "D", direct: true })], at }));
    expect(isCall(chat, direct)).toBe(true);
  }
});

test.each([
  ["all", [true, true]],
  ["mentions", [false, true]],
  ["nothing", [false, false]],
] as const)("of a room people are notified of %s", (level, calls) => {
  chat.roomPreferences.set("R", { level });
  expect([plain, mention].map((m) => isCall(chat, m))).toEqual(calls);
  chat.roomPreferences.set("R", { muted: true });
  expect(isCall(chat, mention)).toBe(false);
});

test("of a muted room only mentions are counted", () => {
  chat.store.apply(ready({ rooms: [room({ unread: 5, mentions: 2 }), room({ id: "D", direct: true, unread: 1 })] }));
  expect(chat.roomPreferences.unread.value).toBe(6);
  chat.roomPreferences.set("R", { muted: true });
  expect(chat.roomPreferences.unread.value).toBe(3);
});
