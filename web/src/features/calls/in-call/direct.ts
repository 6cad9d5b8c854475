import { computed, effect, untracked } from "@preact/signals";
import { words } from "../../../i18n/in-call/words.ts";
import type { Chat } from "../../../state/chat.ts";
import { callIn } from "../calls.ts";
import { playTone } from "../tones.ts";
import type { ActiveCall } from "./active-call.ts";

/** The library also says goodbye before it joins anew, so the other side gets time to return. */
const returnTimeout = 3000;

/** klatch ends a call a few seconds after all have left. Joining before that would continue it, and ring nobody. */
export async function awaitPreviousCall({ line, roster }: ActiveCall): Promise<void> {
  for (let seconds = 0; seconds < 6 && !line.isOver.peek(); seconds++) {
    const call = await roster.readCall().catch(() => undefined); // joining reports it
    if (!call?.id || call.participants.length > 0) return;
    await new Promise((resolve) => setTimeout(resolve, 1000));
  }
}

/** Makes a direct call ring back, and end as a phone call does. It returns a function that stops this. */
export function followDirectCall(chat: Chat, { room, line, calling, hangUp }: ActiveCall): () => void {
  if (!chat.store.rooms.peek(room)?.direct) return () => undefined;
  let answered = false;
  const over = computed(() => line.deserted.value && line.status.value === "connected" && chat.store.others(room).length === 1);
  const stops = [
    effect(() => {
      const frame = callIn(chat, room);
      const alone = line.status.value === "connected" && line.peers.value.length === 1;
      answered ||= line.peers.value.length > 1;
      const unanswered = Boolean(frame?.id && frame.unanswered && frame.by === chat.store.myId);
      calling.value = alone && (unanswered || (!answered && !frame?.id));
      if (alone && unanswered && !frame?.waiting?.length) untracked(() => line.endWith(frame?.quiet ? "quiet" : "unanswered"));
    }),
    effect(() => (calling.value ? untracked(() => playTone("ringback")) : undefined)),
    effect(() => {
      if (!over.value) return undefined;
      const timer = setTimeout(() => {
        hangUp();
        chat.report(words.callEnded);
      }, returnTimeout);
      return () => clearTimeout(timer);
    }),
  ];
  return () => stops.forEach((stop) => stop());
}
