// The replies to a message, at the side of its room.

import { signal } from "@preact/signals";
import type { RowActions } from "../timeline/row-actions.ts";

export interface Opened {
  room: string;
  id: string; // of the message
  reply: string; // one to point at, or ""
  act: RowActions;
}

/** The thread that is open, if one is; it shows beside its room only. */
export const opened = signal<Opened | null>(null);
