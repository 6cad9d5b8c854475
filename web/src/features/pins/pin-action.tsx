import { hasCode, type Message } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText } from "../../state/error-text.ts";
import { IconButton } from "../../ui/lazy-icon.tsx";
import { pinsOf } from "./pins.ts";

export function PinAction({ chat, message: m, done }: { chat: Chat; message: Message; done?: () => void }) {
  const { store } = chat;
  const pins = pinsOf(chat);
  if (!pins.mayChange(store.rooms.get(m.room), store.me.value)) return null;
  const pinned = pins.by.value.has(m.id);
  const toggle = (): void => {
    // The change shows when its notice arrives.
    api.pin(m.room, m.id, !pinned).catch((e: unknown) => chat.report(!pinned && hasCode(e, "conflict") ? words.pinsFull : errorText(e)));
    done?.();
  };
  return <IconButton name={pinned ? "unpin" : "pin"} label={pinned ? words.unpin : words.pin} onClick={toggle} />;
}
