import { expect, test } from "vitest";
import { parseBlocks } from "../../src/markdown/blocks.ts";
import { mentionStarts, withUsernames } from "../../src/markdown/display-names.ts";
import { seeded } from "../random.ts";

const members = Object.entries({
  bob: "Bob Kahn",
  bstone: "Bob Stone",
  junior: "Bob Stone Jr",
  jose: "José",
  jos: "",
  tanaka: "田中",
  layla: "ليلى حسن",
  conan: "Conan O’Brien",
  ann1: "Ann Lee",
  ann2: "Аnn Lee", // with a Cyrillic А
  thief: "bob please",
  shouter: "Everyone",
  copy: "Bob",
  "dot.": "Dot",
}).map(([username, display_name]) => ({ username, display_name }));

const resolved = (text: string, unchanged?: string): string => withUsernames(text, () => members, unchanged);

test.each([
  ["hi @Bob Stone, lunch?", "hi @bstone, lunch?"],
  ["@Bob Stone Jr and @Bob Stone.", "@junior and @bstone."],
  ["@bob kahn hi", "@bob hi"],
  ["**@Bob Stone** _@JOSÉ_", "**@bstone** _@jose_"],
  ["@田中さん", "@tanakaさん"],
  ["شكرا @ليلى حسن!", "شكرا @layla!"],
  ["@conan o'brien's turn", "@conan's turn"],
  ["- @Bob\u00a0Kahn\n\n| @José |\n|-|", "- @bob\n\n| @jose |\n|-|"],
])("%s becomes %s", (text, want) => expect(resolved(text)).toBe(want));

test.each([
  ...["@Ann Lee", "@Bob Stones", "@Bob Stone-Age", "@田中太郎", "@Dot"], // nobody in particular
  ...["@bob please look", "@Bob please look", "@bob stone", "@bob", "@Bob", "@Everyone"], // somebody else's mention
  ...["`@Bob Stone`", "```\n@Bob Stone\n```", "> @Bob Stone", "\\@Bob Stone", "me@José", "https://example.org/@José", "@ Bob Stone"],
])("%j stays as it is", (text) => expect(resolved(text)).toBe(text));

test("an edit changes only the names that it adds", () => {
  expect(resolved("@Bob Stone and @José", "@Bob Stone and")).toBe("@Bob Stone and @jose");
});

test("random texts keep their other words, and gain only mentions of members", () => {
  const random = seeded(38);
  const pieces = ["@", "@Bob Stone", "@José", "@田中", "@bob", " ", " ", "\n", "`", "> ", "**", "\\", ".", "https://a.example/", " word "];
  const mentions = (text: string): string[] => [...JSON.stringify(parseBlocks(text)).matchAll(/"name":"([^"]*)"/g)].map((m) => m[1]!);
  const count = (text: string, part: RegExp): number => text.split(part).length - 1;
  const written = /bstone|jose|tanaka/;
  for (let i = 0; i < 3000; i++) {
    const text = random.text(pieces, 12);
    const body = resolved(text);
    expect(mentionStarts(text).every((at) => text[at] === "@"), text).toBe(true);
    expect([count(body, /word/), count(body, /@/)], text).toEqual([count(text, /word/), count(text, /@/)]);
    expect(mentions(body).filter((name) => /^(bstone|jose|tanaka)$/.test(name)).length, text).toBe(count(body, written));
    expect(resolved(body), text).toBe(body);
  }
});
