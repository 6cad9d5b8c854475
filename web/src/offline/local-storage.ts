// Small things that this browser remembers by itself; where it may not, they last as long as the page.

import { ownName } from "./base-path.ts";

/** The name under which a key is in the browser's storage. */
export const storedAs = (key: string): string => `${ownName("klatch")}.${key}`;

export function remembered(key: string): string | null {
  if (import.meta.env.WIDGET) return null;
  try {
    return localStorage.getItem(storedAs(key));
  } catch {
    return null; // the browser keeps nothing here
  }
}

/** Stores a value. null removes it. */
export function remember(key: string, value: string | null): void {
  if (import.meta.env.WIDGET) return;
  try {
    if (value === null) localStorage.removeItem(storedAs(key));
    else localStorage.setItem(storedAs(key), value);
  } catch {
    // It is forgotten with the page.
  }
}
