// @vitest-environment happy-dom
import { signal } from "@preact/signals";
import { options, render } from "preact";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { withNextFrame } from "../../src/ui/next-frame.ts";

let root: HTMLElement;
let frames: (() => void)[];
let draws: number;
const n = signal(0);

function Count() {
  draws++;
  return <p>{String(n.value)}</p>;
}

const count = (): void => void n.value++;
const settled = (): Promise<void> => Promise.resolve().then(() => undefined);

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  frames = [];
  vi.stubGlobal("requestAnimationFrame", (f: () => void) => frames.push(f));
  vi.stubGlobal("cancelAnimationFrame", (id: number) => delete frames[id - 1]);
  n.value = draws = 0;
  root = document.createElement("div");
  render(<Count />, root);
});

afterEach(async () => {
  render(null, root);
  await settled();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("what comes between two frames is drawn once, with the second", async () => {
  for (let i = 0; i < 100; i++) {
    withNextFrame(count);
    await settled();
  }
  expect([draws, frames.length]).toEqual([1, 1]);
  frames[0]!();
  expect([draws, root.textContent]).toEqual([2, "100"]);
});

test("what a person does is drawn at once, with what waits", async () => {
  withNextFrame(count);
  count();
  await settled();
  expect(root.textContent).toBe("2");
  frames[0]!();
  expect(draws).toBe(2);
});

test("a page without frames is drawn too", () => {
  withNextFrame(count);
  vi.advanceTimersByTime(1000);
  expect([draws, root.textContent]).toEqual([2, "1"]);
  expect(frames.filter(Boolean)).toEqual([]);
});

test("a change that fails leaves later ones as they are", () => {
  expect(() => withNextFrame(() => { throw new Error("no"); })).toThrow("no");
  expect(options.debounceRendering).toBeUndefined();
});
