import type { ConversationMarker } from "@klatch/client";
import type { ActivityLoader } from "@klatch/client/core";
import type { Chat } from "../../state/chat.ts";
import { storeMarkers } from "../../state/read-all.ts";

/** Marks all that Activity lists as read. A room is read up to its newest mention, and a direct or marked one to its end. */
export async function markActivityRead(chat: Chat, activity: ActivityLoader): Promise<void> {
  const reading = chat.reading.peek();
  const entries = activity.entries.peek().filter((e) => e.unread);
  const marked = entries.flatMap(({ message: m }) => (reading?.markOf(m.room) && chat.store.rooms.peek(m.room)) || []);
  const rooms = new Set([...chat.roomPreferences.unreadDirect.peek(), ...marked]);
  const markers = new Map<string, ConversationMarker>(); // by root or room
  for (const r of rooms) if (r.last) markers.set(r.id, { room: r.id, id: r.last.id });
  for (const { message: m } of entries) {
    const key = m.reply_to ?? m.room;
    if (m.id > (markers.get(key)?.id ?? "")) markers.set(key, { room: m.room, id: m.id, thread: Boolean(m.reply_to) });
  }
  const { core } = chat.client;
  const { closed } = core;
  if ((await storeMarkers(core, [...markers.values()])) || closed.aborted) return;
  // The client's own markers wait for a connection.
  for (const e of entries) activity.readEntry(e);
  for (const r of rooms) if (chat.store.rooms.peek(r.id)?.last?.id === r.last?.id) reading?.markRead(r.id);
}
