import { afterEach, expect, test, vi } from "vitest";
import { Pins } from "../../src/features/pins/pins.ts";
import { api } from "../../src/state/api.ts";

/** Each request waits until the test responds with the IDs of the pinned messages. */
function server(): ((ids: string[] | null) => void)[] {
  const waiting: ((ids: string[] | null) => void)[] = [];
  const response = (ids: string[] | null): Response =>
    ids ? Response.json({ items: ids.map((id) => ({ message: { id }, by: "ada" })), users: [] }) : Response.json({ code: "not_found" }, { status: 404 });
  vi.stubGlobal("fetch", () => new Promise((resolve) => waiting.push((ids) => resolve(response(ids)))));
  return waiting;
}

afterEach(() => vi.unstubAllGlobals());

test("a list that was read before a change does not undo it", async () => {
  const waiting = server();
  const pins = new Pins(() => undefined, api.pins);
  const shown = pins.show("tea");
  pins.apply({ type: "pin_changed", room: "tea", id: "a", pinned: false });
  pins.apply({ type: "pin_changed", room: "tea", id: "c", pinned: true });
  pins.apply({ type: "pin_changed", room: "coffee", id: "d", pinned: true });
  waiting[0]!(["a", "b"]);
  await shown;
  expect([...pins.by.value]).toEqual([["b", "ada"], ["c", ""]]);
});

test("the late list of another room is ignored", async () => {
  const waiting = server();
  const pins = new Pins(() => undefined, api.pins);
  const first = pins.show("tea");
  const second = pins.show("coffee");
  waiting[1]!(["b"]);
  await second;
  waiting[0]!(["a"]);
  await first;
  expect([...pins.by.value.keys()]).toEqual(["b"]);
});

test("pins stay unknown until a request succeeds", async () => {
  const waiting = server();
  const pins = new Pins(() => undefined, api.pins);
  let shown = pins.show("tea");
  waiting[0]!(null);
  await shown;
  expect(pins.known.value).toBe(false);
  shown = pins.show("tea");
  waiting[1]!([]);
  await shown;
  expect(pins.known.value).toBe(true);
});
