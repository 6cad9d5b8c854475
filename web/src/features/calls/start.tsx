// Puts calls into the page.

import type { Chat } from "../../state/chat.ts";
import { lazy } from "../../ui/lazy.tsx";
import { allCalls } from "./calls.ts";
import { CallHeader } from "./header.tsx";
import { CallMark, InProgress } from "./presence.tsx";
import { current } from "./session.ts";
import { callSlots } from "./slot.ts";

const CallDock = lazy(async () => (await import("./dock.tsx")).CallDock);

function Dock() {
  return current.value ? <CallDock /> : null;
}

export function startCalls(chat: Chat): void {
  if (callSlots.peek()) return;
  allCalls(chat);
  callSlots.value = {
    dock: <Dock />,
    head: (room) => <CallHeader room={room} />,
    mark: (room) => <CallMark room={room} />,
    line: (message) => <InProgress line={message} />,
  };
}
