import { expect, test } from "vitest";
import { formats } from "../../src/markdown/formatting.ts";

/** Applies a format to a text whose selection is between « and ». */
function apply(name: keyof typeof formats, marked: string): string {
  const text = marked.replace(/[«»]/g, "");
  const { from, to, by, select } = formats[name](text, marked.indexOf("«"), marked.indexOf("»") - 1)!;
  const after = text.slice(0, from) + by + text.slice(to);
  return `${after.slice(0, select![0])}«${after.slice(...select!)}»${after.slice(select![1])}`;
}

test.each([
  ["strike", "a «b» c", "a ~~«b»~~ c"],
  ["code", "«»", "`«»`"],
  ["code", "«  a\nb»", "```\n«  a\nb»\n```"],
  ["quote", "«»\na", "> «»\na"],
  ["bullets", "a\n«b\nc»\nd", "a\n«- b\n- c»\nd"],
] as const)("%s turns %j into %j and back", (name, before, after) => {
  expect(apply(name, before)).toBe(after);
  expect(apply(name, after)).toBe(before);
});

test.each([
  ["strike", "a« b »c", "a ~~«b»~~ c"],
  ["numbers", "- «a\n- b\n»c", "«1. a\n2. b»\nc"],
  ["link", "«tea»", "[tea](«https://»)"],
  ["link", "«https://a.invalid»", "[«»](https://a.invalid)"],
] as const)("%s turns %j into %j", (name, before, after) => expect(apply(name, before)).toBe(after));
