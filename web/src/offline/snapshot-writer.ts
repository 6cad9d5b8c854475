// Writes the snapshot. Only its reader is in the first script.

import type { KeptPage, Overview } from "./schema.ts";
import { dropSnapshot, key, type Snapshot } from "./snapshot.ts";

const mostMessages = 60;
const mostLength = 200_000; // characters; a snapshot that is longer is none

/** Keeps a snapshot; of a room that was not shown, or of too much, none. */
export function putSnapshot(user: string, o: Overview, page: KeptPage | null): void {
  try {
    const text = page ? JSON.stringify(snapshot(user, o, page)) : "";
    if (text && text.length <= mostLength) localStorage.setItem(key, text);
    else localStorage.removeItem(key);
  } catch {
    dropSnapshot(); // full, or refused: the database has it, and the earlier one may have deleted messages
  }
}

function snapshot(user: string, o: Overview, page: KeptPage): Snapshot {
  const messages = page.messages.slice(-mostMessages);
  const from = messages.length < page.messages.length ? messages[0]!.id : page.from;
  const seen = new Set([user, ...messages.flatMap((m) => [m.user, ...(m.mentions ?? [])])]);
  const users = o.users.filter((u) => seen.has(u.id));
  return { user, turn: o.turn, open: o.open, rooms: o.rooms, users, direct: o.direct, page: { ...page, from, messages } };
}
