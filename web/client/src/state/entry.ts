import { signal, type Signal } from "@preact/signals-core";
import type { Message } from "../protocol/types.ts";
import { isAside } from "./aside.ts";

export type SendStatus = "sent" | "pending" | "failed";

/** A message and its state. It is replaced, never modified. */
export interface Shown {
  readonly message: Message; // its id is "" until it is sent
  readonly state: SendStatus;
  readonly error?: string;
  readonly errorCode?: string;
}

/** A message in a timeline. It has a signal of its own, so that a change renders only its row. */
export interface Entry {
  readonly key: string; // the id, or the nonce of a message that this client posted
  readonly order: string;
  readonly shown: Signal<Shown>;
  readonly aside: boolean; // it appears only in its thread
}

export function newEntry(key: string, order: string, shown: Shown): Entry {
  return { key, order, shown: signal(shown), aside: isAside(shown.message) };
}
