// The state of asks that the first screen needs. All else about them loads when one appears.

import type { AskOptions, Message } from "@klatch/client";
import { signal } from "@preact/signals";

/** The messages that wait for the user's answer: urgent ones first, and then the newest. */
export const owedAsks = /* @__PURE__ */ signal<readonly Message[]>([]);

export interface AskDraft {
  options: AskOptions;
  /** Why the message cannot be sent as it is; undefined while that is not known. */
  problem?: { text: string; of: string } | undefined;
}

/** What the drafts ask for, by their place. */
export const askDrafts = /* @__PURE__ */ signal<Readonly<Record<string, AskDraft | undefined>>>({});

export function setAskDraft(place: string, draft: AskDraft | undefined): void {
  askDrafts.value = { ...askDrafts.peek(), [place]: draft };
}
