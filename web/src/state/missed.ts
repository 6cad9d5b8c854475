import type { Notice } from "@klatch/client";

/** Reports whether an event says that others may have been missed. A server that confirms watching replays all stored ones. */
export const mayHaveMissed = (n: Notice): boolean => n.type === "reset" || (n.type === "ready" && !(n.resumed && n.watching));
