import { afterEach, expect, test, vi } from "vitest";
import { RoomLoader } from "../src/sync/room-loader.ts";
import { api, at, ignore, message, room, storeWithRoom } from "./make.ts";

afterEach(() => vi.restoreAllMocks());

test("I8: what was told while a room was asked for is not taken back by the answer", async () => {
  const store = storeWithRoom();
  const loader = new RoomLoader(store, api, ignore);
  const asked = vi.spyOn(api, "room").mockImplementationOnce(() => {
    store.apply({ type: "message", ...message("08") });
    store.apply({ type: "message", ...message("09") });
    return Promise.resolve(room({ unread: 1, last: { id: "08", at } })); // as it was before 09
  });
  asked.mockImplementation(() => Promise.resolve(room({ unread: 2, last: { id: "09", at } })));
  await loader.load("R");
  expect(store.rooms.peek("R")?.unread).toBe(2);
  expect(asked).toHaveBeenCalledTimes(2);
});

test("a room whose newest message went is asked for a few times, not for ever", async () => {
  const store = storeWithRoom({ last: { id: "09", at } });
  const loader = new RoomLoader(store, api, ignore);
  const asked = vi.spyOn(api, "room").mockResolvedValue(room({ last: { id: "08", at } }));
  await loader.load("R");
  expect(asked.mock.calls.length).toBeLessThan(5);
  expect(store.rooms.peek("R")?.last?.id).toBe("08");
});

test("a change that is told while a room was asked for is not taken back by the answer", async () => {
  const store = storeWithRoom();
  const loader = new RoomLoader(store, api, ignore);
  const asked = vi.spyOn(api, "room").mockImplementationOnce(() => {
    store.apply({ type: "room_updated", ...room({ archived: true }) });
    return Promise.resolve(room()); // as it was before
  });
  asked.mockImplementation(() => Promise.resolve(room({ archived: true })));
  await loader.load("R");
  expect(store.rooms.peek("R")?.archived).toBe(true);
});
