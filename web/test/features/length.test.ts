import { expect, test } from "vitest";
import { lengthOf } from "../../src/features/composer/length.ts";

test.each([
  ["", null],
  ["short", null],
  ["a".repeat(700), null],
  ["a".repeat(900), { letters: 900, most: 1000 }],
  ["a".repeat(1001), { letters: 1001, most: 1000 }],
  ["ж".repeat(501), { letters: 501, most: 500 }],
  ["字".repeat(300), { letters: 300, most: 333 }],
  ["🎉".repeat(251), { letters: 251, most: 250 }],
])("%#: letters are counted where the limit of 1,000 bytes is near", (text, length) => expect(lengthOf(text, 1000)).toEqual(length));
