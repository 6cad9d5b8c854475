// Alerts the user of an ask again. internal/features/notify/asks.go decides the same for pushes.

import { askOf, type Message } from "@klatch/client";
import { words } from "../../i18n/dialog-words.ts";
import type { Chat } from "../../state/chat.ts";
import { notifyingText } from "../../state/preferences.ts";
import { isSilenced } from "../notifications/rule.ts";
import { showOnce } from "../notifications/shown.ts";
import { chime } from "../notifications/sound.ts";
import { isEnabled, isSubscribed } from "../notifications/subscription.ts";
import { bodyOf, hiddenBodyOf, loadText, titleOf } from "../notifications/text.ts";
import { dataOf } from "../notifications/unseen.ts";

const newsFor = 5 * 60_000; // an older reminder is from a replay

export async function alertAgain(chat: Chat, m: Message, at: number): Promise<void> {
  const room = chat.store.rooms.peek(m.room);
  if (!room || chat.store.now() - at > newsFor) return;
  const urgent = askOf(m)?.urgent === true;
  const preferences = chat.roomPreferences.byRoom.peek()[room.id];
  const passes = urgent && preferences?.urgent;
  if (!passes && (preferences?.muted || isSilenced(chat, room))) return;

  chime();
  await loadText(chat, m);
  const title = titleOf(chat, m);
  chat.report(words.asks.waitsForYou(title));
  if (!isEnabled() || isSubscribed()) return;
  const body = notifyingText.peek() === "on" ? bodyOf(chat, m) : hiddenBodyOf(chat, m);
  const options = { body, tag: m.id, renotify: true, requireInteraction: urgent, data: { ...dataOf(m), reminder: at } };
  await showOnce([`${m.id} ${at}`], urgent ? `🚨 ${title}` : title, options);
}
