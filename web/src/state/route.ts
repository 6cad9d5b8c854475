// Where the address leads. Invites come as #invite=TOKEN, the link that serve prints, or as #/register?invite=TOKEN.
//
// A room is #/room/ROOM, a message #/room/ROOM/ID, and an open thread #/room/ROOM/thread/ROOT, with /REPLY to point at one.
// A thread's history entry lies on one of its room, so that Back closes the thread and not the room. One that is opened
// in Activity lies on that.

import { signal } from "@preact/signals";
import { guard } from "./guard.ts";
import { entry, followLayers, setEntry, wideScreen } from "./layers.ts";

export type Route =
  | { kind: "home" }
  | { kind: "activity"; unread?: true }
  | { kind: "admin"; section: string }
  | { kind: "register"; invite: string; to?: string } // see auth/destination.ts
  | { kind: "password"; token: string }
  | { kind: "mail"; page: string; token: string } // also the consent page
  | { kind: "link"; outcome: string }
  | { kind: "room"; room: string; message: string; thread?: string };

export const route = signal<Route>({ kind: "home" });

export function parseRoute(hash: string): Route {
  const invite = /[#?&]invite=([^&]+)/.exec(hash)?.[1] ?? "";
  const to = /[?&]to=([^&]+)/.exec(hash)?.[1];
  if (invite || hash.startsWith("#/register")) return { kind: "register", invite: tokenOf(invite), ...(to && { to }) };
  const token = /[#?&]password=([^&]+)/.exec(hash)?.[1];
  if (token) return { kind: "password", token: tokenOf(token) };
  const mail = /^#(reset|email|unsubscribe|authorize)\b=?(\w*)/.exec(hash);
  if (mail) return { kind: "mail", page: mail[1]!, token: mail[2]! };
  if (hash.startsWith("#/link/")) return { kind: "link", outcome: hash.slice(7) }; // back from the identity provider
  if (hash.startsWith("#/admin")) return { kind: "admin", section: hash.slice(8) };
  if (hash === unreadHref) return { kind: "activity", unread: true };
  if (hash === activityHref) return { kind: "activity" };
  const [, room = "", thread = "", message = ""] = /^#\/room\/([^/]+)(?:\/thread\/(\w+))?(?:\/([^/]+))?$/.exec(hash) ?? [];
  return room ? { kind: "room", room: decoded(room), message: decoded(message), thread } : { kind: "home" };
}

/** A link that was copied from a sentence may end in its punctuation. */
const tokenOf = (s: string): string => decoded(s).replace(/(?<=[\w-])[^\w-]+$/, "");

function decoded(s: string): string {
  try {
    return decodeURIComponent(s);
  } catch {
    return s; // somebody typed it
  }
}

export const home = "#/";
export const activityHref = "#/activity";
export const unreadHref = "#/unread";
export const registering = "#/register";
export const roomHref = (room: string): string => `#/room/${encodeURIComponent(room)}`;

/** Leads to a message; for a reply, in its thread. */
export const messageHref = ({ room, id }: { room: string; id: string }): string => `${roomHref(room)}/${encodeURIComponent(id)}`;

/** Leads to a reply in its thread. Without one, it leads to the first unread reply, or else the last. */
export const threadHref = (room: string, root: string, reply = ""): string => `${roomHref(room)}/thread/${root}${reply && `/${reply}`}`;

/** Navigates. The same address again is a new route too, so a link to a message works each time. */
export function goTo(href: string): void {
  setEntry(href, {}, href === location.hash || Boolean(entry().layers));
  read();
}

/** Opens a thread above the current view, or in the place of the open thread. */
export function openThread(room: string, root: string, reply = ""): void {
  const { thread, layers = 0, outside = route.peek().kind !== "room" } = entry();
  // A link to the reply gives way to its room. Otherwise Back would follow it again.
  if (reply && !thread && !outside) setEntry(roomHref(room), entry(), true);
  setEntry(threadHref(room, root, reply), { thread: (thread ?? 1) + (thread ? layers : 0), outside }, Boolean(thread || layers));
  read();
}

export function closeThread(): void {
  const { thread, layers = 0, outside } = entry();
  if (!thread) return;
  if (outside && wideScreen().matches) {
    setEntry(location.hash.split("/thread/")[0]!, {}, true); // the room beside it stays
    return read();
  }
  setEntry(location.hash, {}, true); // a second call must not go back further
  history.go(-thread - layers);
}

function read(): void {
  const r = parseRoute(location.hash);
  if (r.kind === "room" && r.thread && !entry().thread) {
    const href = location.hash; // of a link
    setEntry(roomHref(r.room), {}, true);
    setEntry(href, { thread: 1 });
  }
  // Only the administration area has forms that end with their address.
  const from = route.peek();
  const back = from.kind === "admin" ? `#/admin/${from.section}` : location.hash;
  guard.leave(back === location.hash ? null : document.body, () => (route.value = r), () => goTo(back));
}

/** Follows the address from now on. */
export function followRoute(): void {
  window.addEventListener("hashchange", read);
  followLayers();
  read();
}
