// Who is notified of what. The server decides the same for pushed notifications (docs/build/notifications.md).

import { isAside, type Message, type NotificationSettings, type Room } from "@klatch/client";
import type { Chat } from "../../state/chat.ts";
import { personalOf } from "../../state/personal.ts";

const newsFor = 5 * 60_000; // what is older was missed, and is seen by its badge

export function isMention(me: string, m: Message): boolean {
  return Boolean(m.everyone || m.mentions?.includes(me));
}

/** Reports whether a message notifies the user. `follows` is only asked if the thread of a reply decides. */
export async function notifies(chat: Chat, m: Message, follows: (root: string) => Promise<boolean>): Promise<boolean> {
  const { store, roomPreferences } = chat;
  const r = store.rooms.peek(m.room);
  if (!r || m.user === store.myId || m.deleted || chat.blocked.peek().has(m.user) || store.now() - Date.parse((m.stream && m.edited_at) || m.at) > newsFor) return false;
  const level = roomPreferences.account.levelOf(r);
  if (isSilenced(chat, r)) return false;
  const muted = roomPreferences.byRoom.peek()[r.id]?.muted;
  if (!muted && (isMention(store.myId, m) || (level === "all" && !isAside(m) && !m.event))) return true;
  const root = m.reply_to;
  if (!root) return false;
  if (!r.direct || (!muted && level === "all")) return follows(root);
  // The members of a direct room follow all its threads, and only the server knows which of them they have joined.
  try {
    const { reason } = await chat.client.api.request<{ reason?: string }>("GET", `/rooms/${m.room}/messages/${m.id}/notification`);
    return Boolean(reason);
  } catch {
    return follows(root); // as without a connection
  }
}

/** Reports whether a pause, quiet hours or its level silence a room now. */
export function isSilenced(chat: Chat, room: Room): boolean {
  const { account } = chat.roomPreferences;
  return Boolean(personalOf(chat).pausedUntil.peek()) || account.levelOf(room) === "nothing" || isQuiet(account.settings.peek().quiet_hours, chat.store.now());
}

/** Reports whether a time is within the quiet hours. They include `from`, exclude `to`, and may span midnight. */
export function isQuiet(hours: NotificationSettings["quiet_hours"], now: number): boolean {
  if (!hours) return false;
  const { from, to } = hours;
  const { weekday = "", hour, minute } = Object.fromEntries(clock(hours.time_zone).formatToParts(now).map((part) => [part.type, part.value]));
  if (hours.all_day?.includes(weekday.toLowerCase())) return true;
  const time = `${hour}:${minute}`;
  return from <= to ? from <= time && time < to : from <= time || time < to;
}

function clock(timeZone: string): Intl.DateTimeFormat {
  const options = { weekday: "short", hour: "2-digit", minute: "2-digit", hourCycle: "h23" } as const;
  try {
    return new Intl.DateTimeFormat("en-GB", { ...options, timeZone });
  } catch {
    return new Intl.DateTimeFormat("en-GB", options); // the zone is newer than this browser
  }
}
