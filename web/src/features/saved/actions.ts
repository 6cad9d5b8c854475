import type { Message, Room } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText } from "../../state/error-text.ts";
import { personalOf } from "../../state/personal.ts";
import { goTo, roomHref } from "../../state/route.ts";

/** Returns the action that saves a message or removes it from the saved ones. The change shows when its notice arrives. */
export function saveAction(chat: Chat, m: Message): { icon: "bookmark"; label: string; run: () => void } {
  const saved = personalOf(chat).saved.value.includes(m.id);
  const run = (): void => {
    api.request(saved ? "DELETE" : "PUT", `/rooms/${m.room}/messages/${m.id}/saved`).then(
      () => saved || chat.report(words.saved),
      (e: unknown) => chat.report(errorText(e)),
    );
  };
  return { icon: "bookmark", label: saved ? words.unsaveMessage : words.saveMessage, run };
}

export function openNotes(chat: Chat): void {
  api.request<Room>("POST", "/me/notes").then(
    (r) => goTo(roomHref(chat.rooms.entered(r).id)),
    (e: unknown) => chat.report(errorText(e)),
  );
}
