// Links to give to others. The first script does not need them.

import { messageHref } from "./route.ts";

/** A link to a message, to be given to others. */
export const messageLink = (m: { room: string; id: string }): string => location.origin + location.pathname + messageHref(m);

/** A link by which somebody may register. */
export const inviteLink = (token: string): string => `${location.origin}${location.pathname}#invite=${encodeURIComponent(token)}`;

/** A link by which somebody sets a new password. */
export const passwordLink = (token: string): string => `${location.origin}${location.pathname}#password=${encodeURIComponent(token)}`;
