import { afterEach, expect, test, vi } from "vitest";
import { showInTurn } from "../../src/offline/notification-lock.ts";

afterEach(() => vi.unstubAllGlobals());

const granted = { request: (_name: string, _options: unknown, work: () => Promise<unknown>) => work() };
const timedOut = { request: () => Promise.reject(new Error("timeout")) };

test.each([granted, timedOut, undefined])("work runs once, whatever becomes of the lock (%#)", async (locks) => {
  vi.stubGlobal("navigator", { locks });
  const [succeeds, fails] = [vi.fn(() => Promise.resolve("shown")), vi.fn(() => Promise.reject(new Error("refused")))];
  expect(await showInTurn(succeeds)).toBe("shown");
  await expect(showInTurn(fails)).rejects.toThrow("refused");
  expect([succeeds.mock.calls.length, fails.mock.calls.length]).toEqual([1, 1]);
});

test("after the timeout, work runs with the lock all the same", async () => {
  let held = false;
  const request = async (_name: string, { steal }: LockOptions, work: () => Promise<unknown>): Promise<void> => {
    if (!steal) throw new Error("timeout");
    held = true;
    await work();
    held = false;
  };
  vi.stubGlobal("navigator", { locks: { request } });
  expect(await showInTurn(() => Promise.resolve(held))).toBe(true);
});
