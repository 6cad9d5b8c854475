import type { Notice } from "@klatch/client";

/** Reports whether an event says that others may have been missed. A watching session's replay has all stored ones. */
export const mayHaveMissed = (n: Notice): boolean => n.type === "reset" || (n.type === "ready" && !(n.resumed && n.watching));

/** Returns the delay before a crowd reads again what hardly ever changes without an event: five to ten minutes. */
export const rarely = (): number => 300_000 * (1 + Math.random());
