import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { me } from "../../client/test/make.ts";
import { chatWithRoom } from "../make-chat.ts";

beforeEach(() => void vi.stubGlobal("fetch", () => new Promise(() => undefined)));
afterEach(() => vi.unstubAllGlobals());

test("a direct room is called by who is in it, and takes their new names", () => {
  const chat = chatWithRoom({ direct: true, name: "" });
  const bob = { id: "B", username: "bob", display_name: "Bob", role: "user", bot: false } as const;
  chat.store.people.setMembers("R", [{ ...me, room_role: "member" }, { ...bob, room_role: "member" }]);
  expect(chat.titleOf(chat.store.rooms.peek("R")!)).toBe("Bob");
  chat.client.core.receive({ type: "user_updated", ...bob, display_name: "Robert" });
  expect(chat.titleOf(chat.store.rooms.peek("R")!)).toBe("Robert");
});
