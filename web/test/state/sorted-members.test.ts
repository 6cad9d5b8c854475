import type { Notice } from "@klatch/client";
import type { ClientCore } from "@klatch/client/core";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { SortedMembers } from "../../src/state/sorted-members.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Follows the list of a room of 10,000, whose number online has not arrived yet. */
async function follow() {
  const online = new Map<string, number>();
  const read = vi.fn(() => Promise.resolve({ items: [], next: null }));
  let listener: (n: Notice) => void;
  const core = {
    api: { members: read },
    events: { on: (_: string, f: typeof listener) => ((listener = f), () => undefined) },
    members: { loads: new Set() },
    store: {
      apply: () => undefined,
      rooms: { peek: () => ({ members: 10_000 }) },
      people: { online: { peek: (room: string) => online.get(room) }, keepUpdates: (f: () => Promise<void>) => f(), listed: () => undefined },
    },
  };
  new SortedMembers(core as unknown as ClientCore, "hall").follow();
  const count = (n: number): void => {
    online.set("hall", n);
    listener({ type: "presence", room: "hall", online: n } as Notice);
  };
  const change = (): void => listener({ type: "names_changed", room: "hall" } as Notice);
  await vi.advanceTimersByTimeAsync(0);
  return { read, count, change };
}

test("a change before the first count waits only as long as that count asks for", async () => {
  const { read, count, change } = await follow();
  change();
  count(3);
  await vi.advanceTimersByTimeAsync(1000);
  expect(read).toHaveBeenCalledTimes(2);
});

test("many readers still pause, and later counts do not postpone the read", async () => {
  const { read, count, change } = await follow();
  change();
  for (let second = 0; second < 60; second++) {
    count(1000 + second);
    if (second === 29) expect(read).toHaveBeenCalledTimes(1);
    await vi.advanceTimersByTimeAsync(1000);
  }
  expect(read).toHaveBeenCalledTimes(2);
});
