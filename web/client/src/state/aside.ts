// Replies that appear only in their thread. They have `thread_only` or, if an earlier client posted them, this data.

import type { Message } from "../protocol/types.ts";

export const asideData = { klatch: { aside: true } };

/** Reports whether a message is a reply that appears only in its thread. */
export function isAside(m: Message): boolean {
  const data = m.data as { klatch?: { aside?: unknown } | null } | null | undefined;
  return Boolean(m.reply_to) && (m.thread_only === true || (typeof data === "object" && data?.klatch?.aside === true));
}
