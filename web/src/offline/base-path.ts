// Where klatch is on its host: "/", or "/chat/" behind a proxy that gives it that path.

/** The page and its service worker are both directly below it. */
export const base = new URL(".", location.href).pathname;

/**
 * A name in a storage that all pages of the host share. Each klatch on a host has names of its own.
 */
export const ownName = (name: string): string => (base === "/" ? name : `${name}:${base}`);
