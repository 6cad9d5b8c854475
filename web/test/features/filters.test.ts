import { expect, test } from "vitest";
import { partAt, searchable } from "../../src/features/search/filters.ts";

test.each([
  ["", { filter: "", typed: "" }],
  ["fr", { filter: "", typed: "fr" }],
  ["beans from:", { filter: "from", typed: "" }],
  ["beans FROM:@Ad", { filter: "from", typed: "ad" }],
  ["beans -from:bo", { filter: "from", typed: "bo", from: 7 }],
  ["in:#cof", { filter: "in", typed: "cof" }],
  ["https://a", { filter: "", typed: "https://a" }],
  ["beans ", { filter: "", typed: "" }],
])("in %j the caret is behind %j", (text, part) => {
  expect(partAt(text, text.length)).toMatchObject(part);
});

test("a part that the caret is in is replaced whole", () => {
  expect(partAt("x from:adam y", 9)).toEqual({ from: 2, to: 11, filter: "from", typed: "ad" });
});

test("nothing is completed in a phrase", () => {
  expect(partAt('"away from:', 11)).toBeNull();
  expect(partAt("«away from:", 11)).toBeNull();
  expect(partAt('"away" from:', 12)).not.toBeNull();
});

test.each([
  ["beans from:", "beans"],
  ["beans -in:#", "beans"],
  ["error in: main", "error in: main"],
  ["=>", "=>"],
  ["€", "€"],
  ["C#", "C#"],
  ['"sent from:', '"sent from:'],
  ['"red car "', '"red car "'],
  ["beans «", "beans"],
  ["from:ada  beans ", "from:ada beans"],
  ["error: 5", "error: 5"],
  ["has:", ""],
  ['"', ""],
  ['beans "', "beans"],
  ['"beans"', '"beans"'],
])("%j searches for %j", (text, want) => {
  expect(searchable(text)).toBe(want);
});
