// A reply in a thread names the root as `reply_to`. If it answers another reply, its data names that one. A reply that
// was written in the room names its parent in both.

import type { Message } from "@klatch/client";

export const quoting = (quote: string) => ({ klatch: { quote } });

const quoteIn = (m: Message): unknown => (m.data as { klatch?: { quote?: unknown } | null } | null | undefined)?.klatch?.quote;

/** Reports whether a reply was written in the room, and is stored. */
export const isInline = (m: Message): boolean => m.id !== "" && quoteIn(m) === m.reply_to;

/** Returns the id of the message that is quoted above one. Any client may have written the data. */
export function quoteOf(m: Message): string | undefined {
  const quote = quoteIn(m);
  return m.reply_to && typeof quote === "string" && /^\w+$/.test(quote) ? quote : m.reply_to;
}
