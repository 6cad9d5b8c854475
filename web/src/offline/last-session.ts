// Who is signed in, as far as the page knows: the cookie is not for its eyes. localStorage, because it answers at once.

import type { User } from "@klatch/client";
import { ownName } from "./base-path.ts";

const key = ownName("klatch-user");
const blocked = ownName("klatch-blocked");
const answered = ownName("klatch-answered");
const recent = 24 * 3_600_000;
const owed = ownName("klatch-logout");

export function lastUser(): User | null {
  try {
    const user = JSON.parse(localStorage.getItem(key) ?? "null") as User | null;
    return user && typeof user.id === "string" && typeof user.username === "string" ? user : null;
  } catch {
    return null; // refused, or not ours
  }
}

/** The users whom this one blocks. The page needs them before the server answers, to hide their messages. */
export function lastBlocked(): string[] {
  try {
    return (localStorage.getItem(blocked) ?? "").split(" ");
  } catch {
    return [];
  }
}

export function rememberBlocked(users: string[]): void {
  try {
    localStorage.setItem(blocked, users.join(" "));
  } catch {
    // Then it is known once the server has answered.
  }
}

/** Whether the server has answered lately: what was kept longer ago may be nothing for these eyes any more. */
export function isRecent(): boolean {
  try {
    return Math.abs(Date.now() - Number(localStorage.getItem(answered))) < recent;
  } catch {
    return false;
  }
}

/** The session of another app is never recent: that app can change its user while the page is closed. */
export function rememberAnswer(external = false): void {
  try {
    localStorage.setItem(answered, String(external ? 0 : Date.now()));
  } catch {
    // The next start asks the server.
  }
}

/** Whether the server has yet to hear that somebody has signed out here: until then the cookie still opens their account. */
export function owesLogout(): boolean {
  try {
    return localStorage.getItem(owed) !== null;
  } catch {
    return false;
  }
}

export function oweLogout(owes: boolean): void {
  try {
    if (owes) localStorage.setItem(owed, "1");
    else localStorage.removeItem(owed);
  } catch {
    // Then it is asked for now or never.
  }
}

export function rememberUser(user: User | null): void {
  try {
    if (user) return localStorage.setItem(key, JSON.stringify(user));
    localStorage.removeItem(key);
    localStorage.removeItem(blocked);
    localStorage.removeItem(answered);
  } catch {
    // A private window: the next start asks the server.
  }
}
