// How many people the user may notify with one message (engine/mentions_limit.go).

import { mentionedNames } from "../../markdown/display-names.ts";
import type { Chat } from "../../state/chat.ts";
import { groups } from "../../state/groups.ts";
import { knownRights } from "../../state/rights.ts";
import { everyoneNames } from "../../text/everyone.ts";

/** Returns Infinity if the user may notify the whole room, or their rights are not known yet. */
export function mentionLimit({ store }: Chat, room: string): number {
  const limit = knownRights.value[room]?.mention_limit ?? Infinity;
  const others = (store.rooms.get(room)?.members ?? 0) - 1;
  return others > limit ? limit : Infinity;
}

export const namesIn = (text: string): string[] => (text.includes("@") ? mentionedNames(text) : []);

/** Returns the most people that names and groups may stand for. Only the server knows who of them is in the room. */
export function reachOf({ store }: Chat, names: readonly string[]): number {
  let reach = 0;
  for (const name of new Set(names)) {
    if (everyoneNames.includes(name) || name === store.me.peek()?.username) continue;
    reach += groups.value.find((g) => g.name === name)?.size ?? 1;
  }
  return reach;
}
