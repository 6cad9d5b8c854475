// Rooms in the audit log and the webhooks, which the server identifies by id and name.

import type { Chat } from "../../state/chat.ts";
import { roomName } from "../../state/room-text.ts";

/** Returns "#" and a room's title if the page knows the room, or else its name. A direct room has neither. */
export function roomLabel(chat: Chat, id = "", name = ""): string {
  const shown = roomName(chat.store.rooms.get(id) ?? { name });
  return shown && `#${shown}`;
}
