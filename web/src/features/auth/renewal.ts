// Renews the session while a person uses the page. Only input asks the server, so a forgotten tab lets its session end.
//
// The tabs share the last response in localStorage, as they share the cookie.

import type { SessionRenewal } from "@klatch/client";
import { effect, signal } from "@preact/signals";
import { remember, remembered, storedAs } from "../../offline/local-storage.ts";
import { onInput, sinceInput } from "../../state/attention.ts";
import type { Chat } from "../../state/chat.ts";

const key = "session";
const minute = 60_000;
const day = 24 * 60 * minute;

/** The last response, with times by this device's clock. */
interface Schedule {
  user: string;
  askAt: number;
  /** Present if the session is not renewed. */
  end?: { warnAt: number; at: string };
}

/** When the session ends, if that is soon and it cannot be renewed; otherwise "". */
export const sessionEnd = signal("");

let schedule: Schedule | null = null;
let retryAt = 0; // also while a request is in flight
let version = 0; // a response about an earlier session is ignored
let timer: ReturnType<typeof setTimeout> | undefined;

/** Follows the session from now on. */
export function followSession(chat: Chat): void {
  schedule = stored();
  effect(() => {
    const user = chat.store.me.value?.id;
    if (chat.phase.value === "out" || (user && schedule && schedule.user !== user)) forgetSession();
  });
  const use = (): void => {
    if (isDue(chat)) void ask(chat);
  };
  onInput(use);
  chat.store.connection.subscribe(() => {
    if (sinceInput() < minute) use(); // the input came before the connection
  });
  window.addEventListener("storage", (e) => {
    if (e.key !== storedAs(key)) return;
    schedule = stored();
    warnWhenDue();
  });
  warnWhenDue();
}

/** Drops what is known about the session, because another takes its place. */
export function forgetSession(): void {
  version++;
  retryAt = 0;
  save(null);
}

function isDue(chat: Chat): boolean {
  if (chat.phase.peek() !== "in" || chat.store.connection.peek() !== "online") return false;
  const wait = Math.max(schedule?.askAt ?? 0, retryAt) - Date.now();
  return wait <= 0 || wait > 2 * day; // the latter after the clock was set back
}

async function ask(chat: Chat): Promise<void> {
  const asked = version;
  retryAt = Date.now() + minute;
  let response: SessionRenewal;
  try {
    response = await chat.client.api.request<SessionRenewal>("POST", "/me/renewal");
  } catch {
    return; // the connection notices a session that has ended
  }
  if (asked !== version) return;
  retryAt = 0;
  save(scheduleOf(chat.store.myId, response));
}

function scheduleOf(user: string, { again_in_ms: again, warn_in_ms: warn, expires_at: at }: SessionRenewal): Schedule {
  const now = Date.now();
  if (warn === undefined || !at) return { user, askAt: now + again };
  // Near the end it asks often, because the reason may pass, as when the identity provider returns.
  return { user, askAt: now + Math.min(again, Math.max(warn, minute)), end: { warnAt: now + warn, at } };
}

function stored(): Schedule | null {
  try {
    return JSON.parse(remembered(key) ?? "null") as Schedule | null;
  } catch {
    return null;
  }
}

function save(next: Schedule | null): void {
  schedule = next;
  remember(key, next && JSON.stringify(next));
  warnWhenDue();
}

function warnWhenDue(): void {
  clearTimeout(timer);
  const end = schedule?.end;
  const due = end && end.warnAt <= Date.now();
  sessionEnd.value = due ? end.at : "";
  // Timers stand still while the computer sleeps.
  if (end && !due) timer = setTimeout(warnWhenDue, Math.min(end.warnAt - Date.now(), 10 * minute));
}
