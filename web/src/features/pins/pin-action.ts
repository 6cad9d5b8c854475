import { hasCode, type Message } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText } from "../../state/error-text.ts";
import { can } from "../../state/rights.ts";
import { pinsOf } from "./pins.ts";

/** Returns the action that pins or unpins a message, or false if the user may not. */
export function pinAction(chat: Chat, m: Message): { icon: "pin" | "unpin"; label: string; run: () => void } | false {
  const pins = pinsOf(chat);
  if (!pins.known.value || !can(m.room, "pin")) return false;
  const pinned = pins.by.value.has(m.id);
  const toggle = (): void => {
    // The change shows when its notice arrives.
    api.pin(m.room, m.id, !pinned).catch((e: unknown) => chat.report(!pinned && hasCode(e, "conflict") ? words.pinsFull : errorText(e)));
  };
  return { icon: pinned ? "unpin" : "pin", label: pinned ? words.unpin : words.pin, run: toggle };
}
