import { expect, test } from "vitest";
import { excerpt } from "../../src/markdown/excerpt.ts";

/** An excerpt with its found parts in brackets; the marks are where the words stand in the body. */
function shown(body: string, ...found: string[]): string {
  const marks = found.map((w) => [body.indexOf(w), body.indexOf(w) + w.length] as const);
  return excerpt(body, marks).map((p) => (p.found ? `[${p.text}]` : p.text)).join("");
}

test.each([
  ["the new grinder", ["grinder"], "the new [grinder]"],
  ["grinder", ["grind"], "[grind]er"],
  ["the **new grinder** is *loud*", ["grinder", "loud"], "the new [grinder] is [loud]"],
  ["call snake_case_name here", ["snake", "name"], "call [snake]_case_[name] here"],
  ["one\n\n- two\n- three", ["three"], "one two [three]"],
  ["```go\nfunc brew()\n```", ["brew"], "func [brew]()"],
  ["[the manual](https://grinder.example/faq)", ["manual"], "the [manual]"],
  ["[the manual](https://grinder.example/faq)", ["grinder"], "[the manual](https://[grinder].example/faq)"],
  ["see https://grinder.example/faq", ["grinder"], "see https://[grinder].example/faq"],
  ["thanks @bob", ["bob"], "thanks @[bob]"],
  ["新しい豆です", ["豆"], "新しい[豆]です"],
  ["a picture", [], "a picture"],
  ["", [], ""],
])("of %j with %j a search shows %j", (body, found, want) => {
  expect(shown(body, ...found)).toBe(want);
});

test("a long message is shown around the first word that was found", () => {
  const text = shown(`${"before ".repeat(50)}needle${" after".repeat(90)}`, "needle");
  expect(text).toMatch(/^…before (before )+\[needle\]( after)+/);
  expect(text).toMatch(/…$/);
  expect(text.length).toBeLessThan(260);
});

test("no character is cut in two", () => {
  const text = shown(`${"🎉".repeat(300)}needle${"🎉".repeat(300)}`, "needle");
  expect(text).toContain("[needle]");
  expect(() => encodeURIComponent(text)).not.toThrow();
});

test("what turns text ends with it", () => {
  const pieces = excerpt("\u2067\u202etxt.exe", []);
  expect(pieces[0]!.text.endsWith("\u2069")).toBe(true);
});
