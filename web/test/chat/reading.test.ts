import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Reading } from "../../src/chat/reading.ts";
import { api } from "../../src/wire/api.ts";
import { at, page, room, storeWithRoom } from "../make.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

function read() {
  const store = storeWithRoom();
  store.connection.value = "online";
  store.timeline("R").addNewest(page(["08"]));
  const send = vi.fn();
  const reading = new Reading(store, { send });
  reading.seen("R");
  return { reading, send, store };
}

test("the server hears once what was read", () => {
  const { send } = read();
  expect(send).not.toHaveBeenCalled();
  vi.runAllTimers();
  expect(send.mock.calls).toEqual([[{ type: "read", room: "R", id: "08" }]]);
});

test("a busy room sends one marker a second", () => {
  const { reading, send, store } = read();
  vi.advanceTimersByTime(300);
  for (const id of ["09", "10"]) {
    store.timeline("R").addNewest(page([id]));
    reading.seen("R");
    vi.advanceTimersByTime(499);
  }
  expect(send).toHaveBeenCalledTimes(1);
  vi.advanceTimersByTime(2);
  expect(send.mock.calls.slice(1)).toEqual([[{ type: "read", room: "R", id: "10" }]]);
});

test("a marker is lost if the server has an older one", () => {
  const { reading } = read();
  expect(reading.lost([room({ last_read: "07" }), room({ id: "NEW" })])).toEqual([["R", "08"]]);
  expect(reading.lost([room({ last_read: "08" })])).toEqual([]);
});

test("an older marker of the server brings no badge back", () => {
  const { store } = read();
  store.setRoom(room({ last: { id: "08", at }, last_read: "07", unread: 1 }));
  expect(store.rooms.peek("R")).toMatchObject({ last_read: "08", unread: 0 });
});

test("a page that ends tells what it has not told yet", () => {
  const told = vi.spyOn(api, "markRead").mockResolvedValue(undefined);
  const { reading, send } = read();
  reading.pause();
  reading.pause();
  vi.runAllTimers();
  expect(told.mock.calls).toEqual([["R", "08"]]);
  expect(send).not.toHaveBeenCalled();
});
