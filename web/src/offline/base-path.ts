// Where klatch is on its host: "/", or "/chat/" behind a proxy that gives it that path.

/** The page and its service worker are both directly below it. The widget leaves paths relative, to sign them. */
export const base = import.meta.env.WIDGET ? "" : new URL(".", location.href).pathname;

/**
 * A name in a storage that all pages of the host share. Each klatch on a host has names of its own.
 */
export const ownName = (name: string): string => (base === "/" ? name : `${name}:${base}`);
