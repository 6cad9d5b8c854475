import type { Chat } from "../../state/chat.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

export const showPins = (chat: Chat, room: string, goTo: (id: string) => void): void =>
  openLazyDialog(() => import("./dialog.tsx"), ({ PinsDialog }) => <PinsDialog chat={chat} room={room} goTo={goTo} />);
