// Puts calls into the page.

import type { Chat } from "../../state/chat.ts";
import { CallHeader } from "./header.tsx";
import { showIncoming } from "./incoming.tsx";
import { CallMark, InProgress } from "./presence.tsx";
import { takeInterrupted } from "./reload.ts";
import { Ringing } from "./ringing.ts";
import { join } from "./session.ts";
import { callSlots } from "./slot.ts";

export function startCalls(chat: Chat): void {
  if (callSlots.peek()) return;
  showIncoming(chat, new Ringing(chat));
  callSlots.value = {
    head: (room) => <CallHeader room={room} />,
    mark: (room) => <CallMark room={room} />,
    line: (message) => <InProgress line={message} />,
  };
  const call = takeInterrupted(chat.store.myId);
  if (call) join(chat, call.room, call.muted, call.previous);
}
