import type { Chat } from "../../state/chat.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

/** Opens the menu of the room in whose row an event has happened. */
export function openMenu(chat: Chat, e: MouseEvent): void {
  const row = (e.target as Element).closest<HTMLElement>("[data-key]");
  if (!row) return;
  e.preventDefault();
  row.querySelector("a")!.focus(); // the focus returns here: the row's button is hidden by then
  openLazyDialog(() => import("./room-menu.tsx"), ({ RoomMenu }) => <RoomMenu chat={chat} id={row.dataset["key"]!} anchor={e.button === 2 ? e : row} />);
}
