// Finds the people and emoji that a name may be completed to.

import type { User } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { shownName } from "../../state/user-names.ts";
import { matching } from "../../text/matching.ts";
import type { Choice } from "../../ui/suggestions.tsx";

export { Suggestions } from "../../ui/suggestions.tsx";

const most = 8;

export async function people(chat: Chat, room: string, typed: string): Promise<Choice[]> {
  const { members, moreMembers } = chat.store.people;
  if (!members.has(room)) await chat.members.load(room);
  let found: User[] = matching(members.peek(room) ?? [], typed, most);
  if (typed && found.length < most && moreMembers.peek(room)) {
    const { items } = await api.searchUsers(typed, most, room);
    found = [...found, ...items.filter((u) => !found.some((f) => f.id === u.id))];
  }
  const choices: Choice[] = found.map((m) => ({
    key: m.id,
    sign: "",
    user: m.id,
    label: shownName(m),
    note: `@${m.username}`,
    text: `@${m.username} `,
  }));
  if (!chat.store.rooms.peek(room)?.direct && "room".startsWith(typed)) {
    choices.push({ key: "@room", sign: "", icon: "users", user: "", label: words.everyone, note: "@room", text: "@room " });
  }
  return choices.slice(0, most);
}

export async function emoji(typed: string): Promise<Choice[]> {
  const { findEmoji } = await import("../emoji/emoji-list.ts");
  return findEmoji(typed, most).map((e) => ({ key: e.char, sign: e.char, user: "", label: `:${e.name}:`, note: "", text: `${e.char} ` }));
}
