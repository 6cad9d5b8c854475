// Carries a link to a room through registration, as in #/register?to=/room/ROOM. Signing in leaves the address as it is.
// A published room's pages put an invitation first: #/register?invite=CODE&to=/room/ROOM.

import { home, parseRoute, registering } from "../../state/route.ts";

const isRoom = (href: string): boolean => parseRoute(href).kind === "room";

/** Returns the address of the registration, for the sign-in page. */
export const registrationHref = (): string => (isRoom(location.hash) ? `${registering}?to=${location.hash.slice(1)}` : registering);

/** Returns where the registration page leads: to the room in its address, or else home. */
export function destination(): string {
  const r = parseRoute(location.hash);
  const href = r.kind === "register" && r.to ? `#${r.to}` : home;
  return isRoom(href) ? href : home;
}
