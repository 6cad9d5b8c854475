// Carries a link to a room through registration, as in #/register?to=/room/ROOM. Signing in leaves the address as it is.

import { home, parseRoute, registering } from "../../state/route.ts";

const withDestination = `${registering}?to=`;

const isRoom = (href: string): boolean => parseRoute(href).kind === "room";

/** Returns the address of the registration, for the sign-in page. */
export const registrationHref = (): string => (isRoom(location.hash) ? withDestination + location.hash.slice(1) : registering);

/** Returns where the registration page leads: to the room in its address, or else home. */
export function destination(): string {
  if (!location.hash.startsWith(withDestination)) return home;
  const href = `#${location.hash.slice(withDestination.length)}`;
  return isRoom(href) ? href : home;
}
