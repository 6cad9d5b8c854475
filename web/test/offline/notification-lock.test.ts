import { afterEach, expect, test, vi } from "vitest";
import { inTurn } from "../../src/offline/notification-lock.ts";

afterEach(() => vi.unstubAllGlobals());

const granted = { request: (_name: string, _options: unknown, work: () => Promise<unknown>) => work() };
const timedOut = { request: () => Promise.reject(new Error("timeout")) };

test.each([granted, timedOut, undefined])("work runs once, whatever becomes of the lock (%#)", async (locks) => {
  vi.stubGlobal("navigator", { locks });
  const [succeeds, fails] = [vi.fn(() => Promise.resolve("shown")), vi.fn(() => Promise.reject(new Error("refused")))];
  expect(await inTurn(succeeds)).toBe("shown");
  await expect(inTurn(fails)).rejects.toThrow("refused");
  expect([succeeds.mock.calls.length, fails.mock.calls.length]).toEqual([1, 1]);
});
