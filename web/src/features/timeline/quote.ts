// A reply in a thread names the root as `reply_to`. If it answers another reply, its data names that one.

import type { Message } from "@klatch/client";

export const quoting = (quote: string) => ({ klatch: { quote } });

/** Returns the id of the message that is quoted above one. Any client may have written the data. */
export function quoteOf(m: Message): string | undefined {
  const quote = (m.data as { klatch?: { quote?: unknown } | null } | null | undefined)?.klatch?.quote;
  return m.reply_to && typeof quote === "string" && /^\w+$/.test(quote) ? quote : m.reply_to;
}
