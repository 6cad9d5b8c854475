import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { me, message } from "../../client/test/make.ts";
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

test("their own reply is no news in a thread that they follow", () => {
  const chat = chatWithRoom();
  chat.roomPreferences.readThread("R", "05", "06");
  chat.client.core.receive({ type: "message", ...message("08", { user: me.id, reply_to: "05" }) });
  expect(chat.roomPreferences.isThreadUnread("R", "05", ["06", "08"])).toBe(false);
  chat.client.core.receive({ type: "message", ...message("09", { reply_to: "05" }) });
  expect(chat.roomPreferences.isThreadUnread("R", "05", ["06", "08", "09"])).toBe(true);
});
