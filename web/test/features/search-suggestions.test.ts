import type { Member } from "@klatch/client";
import { expect, test } from "vitest";
import { me, room } from "../../client/test/make.ts";
import { partAt } from "../../src/features/search/filters.ts";
import { choicesFor } from "../../src/features/search/search-suggestions.ts";
import type { Chat } from "../../src/state/chat.ts";
import { chatWithRoom } from "../make-chat.ts";

const bob: Member = { id: "BOB", username: "bob", display_name: "Robert Kahn", role: "user", bot: false, room_role: "member" };

function chat(): Chat {
  const page = chatWithRoom();
  const { store } = page;
  store.rooms.set(room({ id: "TEA", name: "tea-time" }));
  store.rooms.set(room({ id: "D", name: "", direct: true }));
  store.people.users.set(bob.id, bob);
  store.people.members.set("D", [{ ...me, room_role: "member" }, bob]);
  return page;
}

const offered = (text: string): string[] => choicesFor(chat(), text, partAt(text, text.length)).map((c) => c.text);

test.each([
  ["", ["in:* ", "from:", "in:", "during:", "before:", "after:", "has:link ", "has:file "]],
  ["beans ", []],
  ["b", []],
  ["be", ["before:"]],
  ["from:rob", ["from:bob "]],
  ["from:bob", []],
  ["in:te", ["in:tea-time "]],
  ["in:rob", ["in:@bob "]],
  ["in:*", []],
  ["-in:te", ["in:tea-time "]],
  ["on:tod", ["on:today "]],
  ["from:ber", ["from:bob "]],
  ["has:", ["has:link ", "has:file "]],
  ["has:f", ["has:file "]],
  ["during:yes", ["during:yesterday "]],
])("%j can be completed to %j", (text, want) => {
  expect(offered(text)).toEqual(want);
});

test("one's own messages and the open room come first", () => {
  const page = chat();
  page.store.people.users.set(me.id, me);
  page.rooms.open.value = "TEA";
  const first = (text: string): string => choicesFor(page, text, partAt(text, text.length))[0]!.text;
  expect([first(""), first("in:"), first("from:")]).toEqual(["in:tea-time ", "in:tea-time ", `from:${me.username} `]);
});

test("months are offered as the server reads them, the last one first", () => {
  expect(offered("before:").slice(0, 2)).toEqual(["before:today ", "before:yesterday "]);
  const months = offered("before:2");
  expect(months.length).toBeGreaterThan(5);
  expect(months).toEqual([...months].sort().reverse());
  expect(months.every((m) => /^before:\d{4}-\d\d $/.test(m))).toBe(true);
});
