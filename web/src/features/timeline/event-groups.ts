// Joins neighbouring event lines into one row: "Ada added Bob, Cyd and Fay".

import type { Message } from "@klatch/client";
import type { ChatStore, Entry } from "@klatch/client/core";

const maxLines = 20; // or filling the view could take any number of pages
const maxGap = 3_600_000;

/** The lines that have ended a full group. They keep their rows when older pages arrive. */
const ends = new WeakSet<Entry>();

/** A row that also stands for the lines before it. */
export type GroupEntry = Entry & { readonly earlier?: readonly Message[] };

/** Leaves only the last line of each group. It subscribes the running effect to the lines. */
export function groupEvents(rows: readonly Entry[], { myId, blocked }: ChatStore): readonly GroupEntry[] {
  const lineOf = (e?: Entry): Message | undefined => {
    const m = e?.shown.peek().message.event ? e.shown.value.message : undefined;
    return m && m.event !== "call" && !m.reactions?.length && !m.thread && !m.mentions?.includes(myId) && !blocked.value.has(m.user) ? m : undefined;
  };
  const grouped: GroupEntry[] = [];
  const earlier: Message[] = [];
  rows.forEach((entry, i) => {
    const m = lineOf(entry);
    const next = m && lineOf(rows[i + 1]);
    if (earlier.length === maxLines - 1) ends.add(entry);
    if (next && next.event === m.event && (m.event === "arrival" || m.user === next.user) && Date.parse(next.at) - Date.parse(m.at) < maxGap && !ends.has(entry)) earlier.push(m);
    else grouped.push(earlier.length > 0 ? { ...entry, earlier: earlier.splice(0) } : entry);
  });
  return grouped;
}
