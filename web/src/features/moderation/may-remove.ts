import type { Chat } from "../../state/chat.ts";
import { can } from "../../state/rights.ts";

/**
 * Reports whether the user may remove or ban another from a room.
 * For a moderator or owner that also needs set_roles. So does banning one of the server's staff, or removing one without a role in the room.
 */
export function mayRemove({ store, members }: Chat, room: string, user: string, right: "remove_members" | "ban_members"): boolean {
  if (can(room, right) && !can(room, "set_roles") && !store.people.members.has(room)) void members.need(room);
  const role = store.people.members.get(room)?.find((m) => m.id === user)?.room_role;
  const staff = ["admin", "moderator"].includes(store.people.users.get(user)?.role ?? "");
  const ranks = role === "moderator" || role === "owner" || (staff && (right === "ban_members" || store.rooms.get(room)?.role !== "moderator"));
  return user !== store.myId && can(room, right) && (!ranks || can(room, "set_roles"));
}
