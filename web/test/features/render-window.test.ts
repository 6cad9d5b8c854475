import { expect, test } from "vitest";
import { RenderWindow } from "../../src/features/timeline/render-window.ts";

const keys = Array.from({ length: 200 }, (_, i) => String(i));

function measure(list: RenderWindow, height: number): boolean {
  const drawn = keys.slice(list.placed.start, list.placed.end);
  return list.measure(drawn.map((key) => ({ getAttribute: () => key, getBoundingClientRect: () => ({ height }) }) as unknown as Element));
}

test("the spaces change only when the guessed height is far off", () => {
  const list = new RenderWindow();
  list.setKeys(keys);
  list.coverRow(100, 600);
  const { start, end } = list.placed;
  const placed = { start, end, before: start * 60, after: (keys.length - end) * 60 };

  expect(measure(list, 0)).toBe(false); // hidden
  expect(measure(list, 60)).toBe(true);
  expect(list.placed).toEqual(placed);

  expect(measure(list, 63)).toBe(false);
  expect(list.placed).toEqual(placed);
  expect(list.topOf(keys[start + 1]!)).toBe(placed.before + 63);
});

test("only the tall rows that fill the view are drawn, and they do not change the guess for short ones", () => {
  const list = new RenderWindow();
  list.setKeys(keys, keys.map((_, i) => (i < 190 ? 0 : 400)));
  list.coverEnd(800);
  expect(list.placed).toMatchObject({ start: 198, end: 200 });
  expect(measure(list, 432)).toBe(false);
  expect(list.topOf("100")).toBe(3200);
});

test("a fling draws no rows behind the view, until it slows down", () => {
  const list = new RenderWindow();
  list.setKeys(keys);
  list.widen();
  list.cover(3200, 3800, "older");
  expect(list.placed).toMatchObject({ start: 68, end: 119 });
  expect(list.cover(3200, 3800, "older")).toBe(false);
  list.cover(3200, 3800, "newer");
  expect(list.placed).toMatchObject({ start: 100, end: 151 });
  list.cover(3200, 3800);
  expect(list.placed).toMatchObject({ start: 68, end: 151 });
});
