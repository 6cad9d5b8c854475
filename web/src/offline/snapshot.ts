// What a start shows before the database answers, which takes longer than all else of it: the rooms and what was in
// view of one of them. In localStorage, which answers at once.
//
// A snapshot is a copy of a part of what was written to the database, and says of which writing. If the database then
// holds another, what the snapshot had put into the store is forgotten.

import { ownName } from "./base-path.ts";
import type { KeptPage, Overview } from "./schema.ts";

export const key = ownName("klatch-glance");

export interface Snapshot extends Omit<Overview, "cursor" | "pages"> {
  user: string;
  page: KeptPage;
}

/** The snapshot of a user at a room, or with "" at the one shown last. */
export function readSnapshot(user: string, room: string): Snapshot | null {
  try {
    const g = JSON.parse(localStorage.getItem(key) ?? "null") as Snapshot | null;
    return g?.user === user && (!room || room === g.page.room) ? g : null;
  } catch {
    return null;
  }
}

export function dropSnapshot(): void {
  try {
    localStorage.removeItem(key);
  } catch {
    // Then there was none.
  }
}
