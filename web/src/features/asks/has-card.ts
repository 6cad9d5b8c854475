import type { Message } from "@klatch/client";

/** Reports whether a message asks for an answer, or is the root of an alert that has a newer state. */
export function hasAskCard(m: Pick<Message, "data">): boolean {
  if (import.meta.env.WIDGET) return false; // it stays an ordinary message
  const own = (m.data as { klatch?: { ask?: unknown; alert?: unknown } | null } | null | undefined)?.klatch;
  return Boolean(own?.ask ?? own?.alert);
}
