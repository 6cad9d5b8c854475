import type { Room } from "@klatch/client";
import { ready, room } from "../client/test/make.ts";
import { Chat } from "../src/state/chat.ts";

/** Returns the page's state with one room, and no connection. */
export function chatWithRoom(more: Partial<Room> = {}): Chat {
  const chat = new Chat(() => undefined);
  chat.store.apply(ready({ rooms: [room(more)] }));
  return chat;
}
