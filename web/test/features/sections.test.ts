import { expect, test, vi } from "vitest";
import { room } from "../../client/test/make.ts";
import { sectionsOf } from "../../src/features/sidebar/sections.ts";
import { chatWithRoom } from "../make-chat.ts";

test("rooms are sorted again for a new name, and not for new counts", () => {
  const chat = chatWithRoom({ name: "b" });
  chat.store.rooms.set(room({ id: "S", name: "c" }));
  const before = sectionsOf(chat);
  expect(before.at(-1)!.shown).toEqual(["R", "S"]);

  const compare = vi.spyOn(String.prototype, "localeCompare");
  chat.store.rooms.set(room({ id: "S", name: "c", unread: 3 }));
  expect(sectionsOf(chat)).toBe(before);
  expect(compare).not.toHaveBeenCalled();

  chat.store.rooms.set(room({ id: "S", name: "a" }));
  expect(sectionsOf(chat).at(-1)!.shown).toEqual(["S", "R"]);
});
