import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ReadMarkers } from "../src/sync/read-markers.ts";
import { api, at, page, room, storeWithRoom } from "./make.ts";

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
  const markers = new ReadMarkers(store, api, { send });
  markers.mark("R", "08");
  return { markers, send, store };
}

test("the server hears once what was read", () => {
  const { send } = read();
  expect(send).not.toHaveBeenCalled();
  vi.runAllTimers();
  expect(send.mock.calls).toEqual([[{ type: "read", room: "R", id: "08" }]]);
});

test("a busy room sends one marker a second", () => {
  const { markers, send, store } = read();
  vi.advanceTimersByTime(300);
  for (const id of ["09", "10"]) {
    store.timeline("R").addNewest(page([id]));
    markers.mark("R", id);
    vi.advanceTimersByTime(499);
  }
  expect(send).toHaveBeenCalledTimes(1);
  vi.advanceTimersByTime(2);
  expect(send.mock.calls.slice(1)).toEqual([[{ type: "read", room: "R", id: "10" }]]);
});

test("a marker is lost if the server has an older one", () => {
  const { markers } = read();
  expect(markers.lost([room({ last_read: "07" }), room({ id: "NEW" })])).toEqual([["R", "08"]]);
  expect(markers.lost([room({ last_read: "08" })])).toEqual([]);
});

test("an older marker of the server brings no badge back", () => {
  const { store } = read();
  store.rooms.set(room({ last: { id: "08", at }, last_read: "07", unread: 1 }));
  expect(store.rooms.peek("R")).toMatchObject({ last_read: "08", unread: 0 });
});

test("a page that ends tells what it has not told yet", () => {
  const told = vi.spyOn(api, "markRead").mockResolvedValue(undefined);
  const { markers, send } = read();
  markers.flush();
  markers.flush();
  vi.runAllTimers();
  expect(told.mock.calls).toEqual([["R", "08"]]);
  expect(send).not.toHaveBeenCalled();
});

test.each([[250, 300], [1000, 550], [50_000, 2800]])("among %i members the middle marker waits %i ms", (members, wait) => {
  vi.spyOn(Math, "random").mockReturnValue(0.5);
  const [store, send] = [storeWithRoom(), vi.fn()];
  store.rooms.set(room({ members }));
  new ReadMarkers(store, api, { send }).mark("R", "08");
  vi.advanceTimersByTime(wait - 1);
  expect(send).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(send).toHaveBeenCalledOnce();
});
