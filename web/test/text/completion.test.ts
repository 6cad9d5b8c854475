import { expect, test } from "vitest";
import { namedAt, wantedAt } from "../../src/text/completion.ts";
import { matching } from "../../src/text/matching.ts";
import { firstIdAt } from "../../src/text/ulid.ts";

const at = (text: string) => wantedAt(text, text.length);

test("a name is wanted after @, an emoji after : and two letters", () => {
  expect(at("hello @bo")).toEqual({ kind: "person", from: 6, typed: "bo" });
  expect(at("@")).toEqual({ kind: "person", from: 0, typed: "" });
  expect(at("(@Bo")).toEqual({ kind: "person", from: 1, typed: "bo" });
  expect(at("well :cof")).toEqual({ kind: "emoji", from: 5, typed: "cof" });
  expect(wantedAt("@bob and more", 3)).toEqual({ kind: "person", from: 0, typed: "bo" });
});

test("a display name may have several words in any script, and a room begins with #", () => {
  expect(at("hi @Bob St")).toEqual({ kind: "person", from: 3, typed: "bob st" });
  expect(at("@bob and @Оль")).toEqual({ kind: "person", from: 9, typed: "оль" });
  expect(at("@bob see #Gen")).toEqual({ kind: "room", from: 9, typed: "gen" });
  expect(at("@bob :ta")?.kind).toBe("emoji");
});

test.each([
  ...["", "bob@example", "a@", "@bob ", "12:30", "http://", ":c", "std::vec", "x @ y"],
  ...["great :-D", ":D", ":DD", ":XD", ":oP", ":-P", ":-/", ":'(", ":)", "Lehrer:innen", "10:30:45", "voici : oui"], // faces and colons
  ...["#1", "# ", "##", "C#", "example.org/#a", "`#a"], // not rooms
  ...["`@Over", "`:ta", "```\n@Over", "https://example.org/@bo", "https://example.org/:ta"], // code and addresses
])("nothing is wanted after %j", (text) => {
  expect(at(text)).toBeNull();
});

test("a closed name is found where it ends", () => {
  expect(namedAt("so :tada:", 9)).toEqual({ name: "tada", from: 3 });
  expect(namedAt(":x:", 3)).toEqual({ name: "x", from: 0 });
  expect(namedAt("12:30:", 6)).toBeNull();
  expect(namedAt("`:tada:", 7)).toBeNull();
  expect(namedAt("https://example.org/:tada:", 26)).toBeNull();
  expect(namedAt("so :tada: now", 13)).toBeNull();
});

test("people are found by username and by the words of their names, the closest first", () => {
  const people = [
    { username: "zoe", display_name: "Zoe Bond" },
    { username: "abo", display_name: "Abo" },
    { username: "bob", display_name: "Robert" },
    { username: "eve", display_name: "Eve" },
  ];
  expect(matching(people, "bo", 9).map((p) => p.username)).toEqual(["bob", "zoe", "abo"]);
  expect(matching(people, "", 2)).toHaveLength(2);
  expect(matching(people, "x", 9)).toEqual([]);
});

test("the first id of a millisecond is the ULID of it", () => {
  expect(firstIdAt(1469918176385)).toBe("01ARYZ6S410000000000000000"); // the specification's own example
  expect(firstIdAt(0)).toBe("0".repeat(26));
  expect(firstIdAt(1000) < firstIdAt(1001)).toBe(true);
});

test("three letters match inside a name, after those that begin with them", () => {
  const people = [{ username: "ada", display_name: "Ada Lovelace" }, { username: "zoe", display_name: "Zoe Lacey" }];
  expect(matching(people, "lace", 9).map((p) => p.username)).toEqual(["zoe", "ada"]);
  expect(matching(people, "ce", 9)).toEqual([]);
});
