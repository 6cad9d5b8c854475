// Rooms in the audit log and the webhooks, which the server identifies by id and name.

import type { Chat } from "../../state/chat.ts";
import { roomName } from "../../state/room-text.ts";

/** Returns "#" and a room's title if the page knows the room, or else its name. A direct room has neither. */
export function roomLabel(chat: Chat, id = "", name = ""): string {
  const shown = roomName(chat.store.rooms.get(id) ?? { name });
  return shown && `#${shown}`;
}

/** Returns the ids of the user's rooms by the text that stands for each in a field: its title, unless that is ambiguous. */
export function roomChoices(chat: Chat): Map<string, string> {
  const rooms = chat.store.rooms.joined.peek().filter((r) => !r.direct);
  const clear = (id: string, title: string): boolean => !/^#|[,،]/.test(title) && !rooms.some((r) => r.id !== id && (r.title === title || r.name === title));
  return new Map(rooms.map((r) => [r.title && clear(r.id, r.title) ? r.title : r.name, r.id]));
}

/** Returns what to send for a room that the user has typed. The server looks up those that are not among the choices. */
export function typedRoom(choices: Map<string, string>, text: string): string {
  const typed = text.trim().replace(/^#/, "");
  return choices.get(typed) ?? typed;
}
