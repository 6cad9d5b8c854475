import { expect, test } from "vitest";
import { place } from "../../src/ui/placement.ts";

test.each([
  ["below, from the left", 100, 100, { x: 100, y: 124 }],
  ["above, from the right", 900, 550, { x: 720, y: 246 }],
  ["over an anchor with room on neither side", 0, 290, { x: 8, y: 292 }],
])("a popover opens %s", (_, x, y, want) => {
  expect(place({ x, y, width: 20, height: 20 }, { width: 200, height: 300 }, { width: 1000, height: 600 })).toEqual(want);
});
