import type { Arrival } from "@klatch/client";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { isGuest } from "../../state/rights.ts";
import { goTo, roomHref, route } from "../../state/route.ts";
import { welcomeCard } from "./slot.ts";

let asked = ""; // for this user

function leadTo(room: string): void {
  if (route.peek().kind === "home" && !document.querySelector("dialog[open]")) goTo(roomHref(room));
}

/** Leads a newcomer to their first room. Only the server knows who is new, but users with rooms of their own are not. */
export async function arrive(chat: Chat): Promise<void> {
  const user = chat.store.myId;
  const rooms = chat.store.rooms.joined.peek().filter((r) => !r.direct);
  if (asked !== user && isGuest()) {
    asked = user;
    if (rooms.length === 1) leadTo(rooms[0]!.id); // a guest has no default room
  }
  if (asked === user || rooms.length === 0 || !rooms.every((r) => r.default && r.role === "member")) return;
  try {
    const { room } = await api.request<Arrival>("POST", "/me/arrival");
    asked = user;
    if (!room || chat.store.myId !== user) return;
    leadTo(room);
    const { WelcomeCard } = await import("./card.tsx");
    welcomeCard.value = { user, room, card: <WelcomeCard chat={chat} room={room} /> };
  } catch {
    // The next connection asks again.
  }
}
