import { expect, test, vi } from "vitest";
import { Completer } from "../../src/features/composer/completer.ts";
import type { MemberFinder } from "../../src/features/composer/mentions.ts";
import type { Chat } from "../../src/state/chat.ts";

vi.mock("../../src/features/composer/choices.ts", () => ({
  people: () => Promise.resolve([{ key: "bob", sign: "", user: "bob", label: "Bob", note: "@bob", text: "@bob " }]),
  emoji: () => Promise.resolve([]),
}));

test("a name counts as typed before its choices have been found again", async () => {
  const completer = new Completer({} as Chat, "room", {} as MemberFinder);
  await completer.look("hi @bo", 6);
  expect([completer.isOpen, completer.isTyped(0)]).toEqual([true, false]);
  const looking = completer.look("hi @bob", 7);
  expect(completer.isTyped(0)).toBe(true);
  await looking;
});
