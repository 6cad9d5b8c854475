import { expect, test, vi } from "vitest";
import { hueOf } from "../../src/text/initials.ts";

test("people have all twelve colours, and the same one on the next visit", async () => {
  const people = Array.from({ length: 100 }, (_, i) => `01J${i * 7}`);
  const colours = people.map(hueOf);
  expect(new Set(colours).size).toBe(12);
  vi.resetModules();
  const next = await import("../../src/text/initials.ts");
  expect(people.reverse().map(next.hueOf).reverse()).toEqual(colours);
});
