// The call that this tab is in. All else about it is in in-call/, which loads with the first call.

import { signal } from "@preact/signals";
import { words } from "../../i18n/words.ts";
import type { Chat } from "../../state/chat.ts";
import type { Status } from "./in-call/connection.ts";

/** A call that has failed stays here while the dock says why. */
export const current = signal<{ room: string; status: Status } | undefined>(undefined);

let session: AbortController | undefined;

/** Joins or starts a room's call, and leaves any other. With `previous` it only returns to a call. */
export function join(chat: Chat, room: string, muted = false, previous?: string): void {
  const before = current.peek();
  if (before?.room === room && before.status !== "failed") return;
  session?.abort();
  const left = (session = new AbortController()).signal;
  const onStatus = (status: Status): void => void (current.value = { room, status });
  onStatus("connecting");
  import("./in-call/start.tsx")
    .then((m) => m.startCall(chat, { room, muted, previous, left, onStatus, hangUp: leave, joinAgain: (muted) => join(chat, room, muted) }))
    .catch(() => {
      if (left.aborted) return;
      leave();
      chat.report(words.unreachable);
    });
}

/** Leaves the call at any stage, and releases all devices. */
export function leave(): void {
  session?.abort();
  current.value = undefined;
}
