// How somebody wants to hear of their rooms, kept in this browser: the server has no place for it.

import { effect } from "@preact/signals";
import { remember, remembered } from "../offline/local-storage.ts";
import type { Store } from "../store/store.ts";

/** Loads the preferences of whoever signs in, and keeps what changes. Other tabs follow. */
export function followRoomPreferences({ me, rooms }: Store): void {
  const key = (): string => `rooms.${me.value?.id ?? ""}`;
  const load = (): void => void (rooms.preferences.value = JSON.parse(remembered(key()) ?? "{}") as typeof rooms.preferences.value);
  effect(load);
  effect(() => {
    const text = JSON.stringify(rooms.preferences.value);
    if (me.peek() && text !== (remembered(key()) ?? "{}")) remember(key(), text);
  });
  window.addEventListener("storage", (e) => {
    if (e.key?.endsWith(key())) load();
  });
}
