import { expect, test } from "vitest";
import { parseBlocks } from "../../src/markdown/blocks.ts";
import { clip } from "../../src/markdown/clip.ts";
import { segments } from "../../src/markdown/lines.ts";

test.each(["a\n", "a\n\n", "- a\n", "> - a\n", "## a\n", "| a | b |\n| - | - |\n", "*a* ", "```\na\n```\n"])("a long body of %j is cut, and a short one is not", (part) => {
  const size = (copies: number): number => JSON.stringify(clip(parseBlocks(part.repeat(copies)), 10)).length;
  expect(size(2000)).toBe(size(1000));
  expect(clip(parseBlocks(part.repeat(3)), 10)).toEqual(parseBlocks(part.repeat(3)));
});

test("a spoiler that is cut stays one", () => {
  expect(clip(parseBlocks(`||${"secret ".repeat(100)}end||`), 1)).toMatchObject([{ children: [{ kind: "spoiler" }] }]);
});

test("segments of code lose no text, and split no character", () => {
  expect(segments(["a", "bc😀de", "", "f"], 3)).toEqual([["a\nbc😀", "de"], ["\nf", ""]]);
  const lines = Array.from({ length: 45 }, (_, i) => String(i));
  expect(segments(lines, Infinity).map(([text]) => text.split("\n"))).toEqual([lines.slice(0, 20), lines.slice(20, 40), lines.slice(40)]);
});
