// Adds people to a room, and tells them by a message that mentions them. So they learn of it on every device, also later.

import { hasCode, type MemberList, type User } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { shownName } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";

/** Adds those who are not members yet. If some cannot be added, it adds the others and then fails. */
export async function addPeople(chat: Chat, room: string, people: readonly User[], asAdmin = false): Promise<void> {
  const path = `${asAdmin ? "/admin" : ""}/rooms/${room}`;
  const added: string[] = [];
  const failures: string[] = [];
  for (const p of people) {
    try {
      if (await isMember(path, p.id)) continue; // adding would take their role away
      await write("PUT", `${path}/members/${p.id}`, { role: "member" });
      added.push(`@${p.username}`);
    } catch (e) {
      failures.push(`${isolated(shownName(p))}: ${sentence(errorText(e))}`);
    }
  }
  const joined = chat.store.rooms.peek(room)?.role;
  if (joined) void chat.members.load(room);
  if (added.length > 0) {
    const body = words.addedPeople(added.join(", "));
    await write("POST", `${joined ? "" : "/admin"}/rooms/${room}/messages`, { body }).catch((e: unknown) => chat.report(`${words.addedUntold} ${sentence(errorText(e))}`));
  }
  if (failures.length > 0) throw new Error(failures.slice(0, 3).join(" "));
}

/** A large group exceeds the rate limit of writes, so this waits and repeats. */
async function write(method: "PUT" | "POST", path: string, body: object, attempts = 10): Promise<void> {
  try {
    await api.request(method, path, body);
  } catch (e) {
    if (!hasCode(e, "rate_limited") || attempts === 1) throw e;
    await new Promise((done) => setTimeout(done, 1000));
    await write(method, path, body, attempts - 1);
  }
}

/** Members are listed in order of id, so this reads from just before the user's. */
async function isMember(path: string, id: string): Promise<boolean> {
  const { items } = await api.request<MemberList>("GET", `${path}/members?limit=1&after=${idBefore(id)}`);
  return items[0]?.id === id;
}

const digits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

export const idBefore = (id: string): string => id.replace(/([^0])(0*)$/, (_, digit: string, zeros: string) => digits[digits.indexOf(digit) - 1] + "Z".repeat(zeros.length));
