import type { Chat } from "../../state/chat.ts";
import { preloadReports } from "../admin/open-reports.ts";
import { Retentions } from "../retention/use-retention.ts";

/** Reads for the parts of the first screen whose code loads too late for the start's `get`. */
export function preload(chat: Chat): void {
  const { store, client, rooms } = chat;
  if (!client.core.connection.watching) return;
  preloadReports(chat);
  const room = rooms.open.peek();
  const timeline = store.rooms.peek(room)?.role && store.timeline(room);
  if (timeline && !(timeline.span.peek() && timeline.hasOlder)) client.core.part(Retentions).load(room);
}
