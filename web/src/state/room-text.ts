import { unreadLimit, type RoomFacts } from "@klatch/client";

/** Returns the name to show for a room that is not direct. */
export const roomName = (r: Pick<RoomFacts, "name" | "title">): string => r.title || r.name;

/** Formats a number of unread messages. */
export const shownUnread = (n: number): string => (n >= unreadLimit ? `${unreadLimit - 1}+` : String(n));
