// Notifies of messages while nobody looks at the page.

import type { Message } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import { summary } from "../../markdown/summary.ts";
import type { Chat } from "../../state/chat.ts";
import { notifying, notifyingText } from "../../state/preferences.ts";
import { roomName } from "../../state/room-text.ts";
import { goTo, roomHref } from "../../state/route.ts";
import { isolated } from "../../text/isolate.ts";

const newsFor = 5 * 60_000; // what is older was missed, and is seen by its badge

/** Whether somebody wants to be notified of a message. */
export function isCall(chat: Chat, m: Message): boolean {
  const { store } = chat;
  const r = store.rooms.peek(m.room);
  if (!r || m.user === store.myId || m.deleted || chat.hides(m) || store.now() - Date.parse((m.stream && m.edited_at) || m.at) > newsFor) return false;
  const level = chat.roomPreferences.byRoom.peek()[r.id]?.muted ? "nothing" : chat.roomPreferences.levelOf(r);
  return level === "all" || (level === "mentions" && isMention(store.myId, m));
}

function isMention(me: string, m: Message): boolean {
  return Boolean(m.everyone || m.mentions?.includes(me));
}

export async function notifyOf(chat: Chat, m: Message): Promise<void> {
  if (notifying.peek() !== "on" || !("Notification" in window) || Notification.permission !== "granted") return;
  if (document.visibilityState === "visible" && document.hasFocus()) return;
  if (!chat.store.rooms.peek(m.room)) await chat.client.core.rooms.load(m.room); // somebody has just made it
  if (!isCall(chat, m)) return;
  await chat.lookup.user(m.user); // of a room that was not opened yet, its people are not known
  await show(chat, m);
}

async function show(chat: Chat, m: Message): Promise<void> {
  const { store } = chat;
  const r = store.rooms.peek(m.room);
  const who = store.people.users.peek(m.user) ? isolated(chat.names.titleOf(m.user)) : words.name;
  const title = r && !r.direct ? `${who} · ${roomName(r)}` : who;
  const quiet = r?.direct ? words.newDirect : isMention(store.myId, m) ? words.newMention : words.newMessage;
  const href = roomHref(m.room);
  // The tag makes one notification of those that several tabs show of one message.
  const options = { body: notifyingText.peek() === "on" ? summary(m) : quiet, tag: m.id, data: href };
  try {
    const n = new Notification(title, options);
    n.onclick = () => {
      window.focus();
      goTo(href);
      n.close();
    };
  } catch {
    // On phones only service workers may notify (offline/service-worker.ts).
    const worker = await navigator.serviceWorker?.getRegistration();
    await worker?.showNotification(title, options).catch((e: unknown) => console.info("Nobody was notified:", e));
  }
}
