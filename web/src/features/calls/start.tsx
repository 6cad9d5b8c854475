// Puts calls into the page.

import type { Chat } from "../../state/chat.ts";
import { allCalls } from "./calls.ts";
import { CallHeader } from "./header.tsx";
import { CallMark, InProgress } from "./presence.tsx";
import { callSlots } from "./slot.ts";

export function startCalls(chat: Chat): void {
  if (callSlots.peek()) return;
  allCalls(chat);
  callSlots.value = {
    head: (room) => <CallHeader room={room} />,
    mark: (room) => <CallMark room={room} />,
    line: (message) => <InProgress line={message} />,
  };
}
