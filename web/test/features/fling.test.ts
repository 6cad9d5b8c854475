import { expect, test } from "vitest";
import { Fling } from "../../src/features/timeline/fling.ts";

test.each([
  ["a fling back", [-130, -130, -130, -130, -130], 16, "older"],
  ["a fling forward on a slow device", [900, 900], 120, "newer"],
  ["a late position after a long frame", [-1500, -1500, -500], 300, "older"],
  ["a fling that has slowed down on a slow device", [-1500, -1500, -500, -500], 300, undefined],
  ["a turn on a slow device", [-1500, -1500, 500], 300, undefined],
  ["reading", Array<number>(100).fill(-20), 16, undefined],
  ["two notches of a wheel", [-120, -120], 16, undefined],
  ["one jump", [-5000], 16, undefined],
  ["a fling that has slowed down", [-300, -300, -300, -30], 16, undefined],
])("%s", (_, moves, pause, direction) => {
  const fling = new Fling();
  let now = 0;
  for (const pixels of moves) fling.move(pixels, (now += pause));
  expect(fling.direction(now)).toBe(direction);
  expect(fling.direction(now + 1000)).toBeUndefined();
});
