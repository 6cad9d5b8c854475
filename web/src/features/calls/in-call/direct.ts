// The server decides when a direct call ends (internal/features/calls/direct.go). This file shows its stages.

import { effect, untracked } from "@preact/signals";
import { words } from "../../../i18n/in-call/words.ts";
import type { Chat } from "../../../state/chat.ts";
import { http } from "../../../state/http.ts";
import { callIn } from "../calls.ts";
import { playTone } from "../tones.ts";
import type { ActiveCall } from "./active-call.ts";

/** klatch ends a call a few seconds after all have left. Joining before that would fail, or ring nobody. */
export async function awaitPreviousCall({ line, roster }: ActiveCall): Promise<void> {
  for (let seconds = 0; seconds < 12 && !line.isOver.peek(); seconds++) {
    const call = await roster.readCall().catch(() => undefined); // joining reports it
    const empty = call?.id && call.participants.length === 0;
    if (!call?.ending && (!empty || line.previous !== undefined)) return;
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}

/** Tells the server that the user will not return. If that fails, the call ends by its time limit. */
export function reportLeaving({ room, line }: ActiveCall): void {
  if (line.isOver.peek() || line.status.peek() === "connecting") return;
  http.request("POST", `/rooms/${room}/call/leave`, { previous: line.previous }, { keepalive: true }).catch(() => undefined);
}

/** Makes a direct call ring back, and end as a phone call does. It returns a function that stops this. */
export function followDirectCall(chat: Chat, { room, line, calling, deserted, hangUp }: ActiveCall): () => void {
  if (!chat.store.rooms.peek(room)?.direct) return () => undefined;
  let answered = false;
  const stops = [
    effect(() => {
      const frame = callIn(chat, room);
      const alone = line.status.value === "connected" && line.peers.value.length === 1;
      answered ||= line.peers.value.length > 1;
      const unanswered = Boolean(frame?.id && frame.unanswered && frame.by === chat.store.myId);
      calling.value = alone && (unanswered || (!answered && !frame?.id));
      deserted.value = alone && !calling.peek();
      if (alone && unanswered && !frame?.waiting?.length) untracked(() => line.endWith(frame?.declined ? "declined" : frame?.quiet ? "quiet" : "unanswered"));
    }),
    effect(() => (calling.value ? untracked(() => playTone("ringback")) : undefined)),
    line.problem.subscribe((problem) => {
      if (problem?.cause !== "ended") return;
      hangUp();
      chat.report(words.causes.ended);
    }),
  ];
  return () => stops.forEach((stop) => stop());
}
