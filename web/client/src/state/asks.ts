// An ask is part of a message's data. internal/features/polls/ask_data.go reads it alike.

import type { Message } from "../protocol/types.ts";

/** Makes a message ask the people whom it mentions for an answer. */
export interface AskOptions {
  /** The default is "acknowledge". */
  kind?: "acknowledge" | "approve";
  /** How many must agree. The default is "one" for an approval or an urgent ask, and otherwise "all". */
  need?: "one" | "all";
  urgent?: boolean;
  /** Seconds until it expires. The default is 30 days, or one if it is urgent. */
  for_s?: number;
}

type Data = { klatch?: { ask?: AskOptions | null } | null } | null | undefined;

/** Returns the options of a message that asks for an answer. `Api.poll` has its state. */
export const askOf = (m: Pick<Message, "data">): AskOptions | undefined => (m.data as Data)?.klatch?.ask ?? undefined;

/** Returns a message's data with an ask. */
export const withAsk = (ask: AskOptions, data?: object): object => ({ ...data, klatch: { ...(data as Data)?.klatch, ask } });
