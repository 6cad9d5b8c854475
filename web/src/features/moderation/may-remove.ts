import type { Chat } from "../../state/chat.ts";
import { can } from "../../state/rights.ts";

/**
 * Reports whether the user may remove or ban another from a room.
 * For a moderator or owner, and to ban an administrator, that also needs set_roles.
 */
export function mayRemove({ store, members }: Chat, room: string, user: string, right: "remove_members" | "ban_members"): boolean {
  if (can(room, right) && !can(room, "set_roles") && !store.people.members.has(room)) void members.need(room);
  const role = store.people.members.get(room)?.find((m) => m.id === user)?.room_role;
  const ranks = role === "moderator" || role === "owner" || (right === "ban_members" && store.people.users.get(user)?.role === "admin");
  return user !== store.myId && can(room, right) && (!ranks || can(room, "set_roles"));
}
