// Goes to a room or a person by a part of the name: a chunk of its own.

import { words } from "../../i18n/lazy-words.ts";
import type { Chat } from "../../state/chat.ts";
import { activityHref, goTo, roomHref, unreadHref } from "../../state/route.ts";
import { closeDialog, Dialog } from "../../ui/dialog.tsx";
import { touch } from "../../ui/keyboard.ts";
import type { Choice } from "../../ui/suggestions.tsx";
import { PlacePicker, roomOf } from "./place-picker.tsx";

export function Switcher({ chat }: { chat: Chat }) {
  const views = ([[unreadHref, "inbox", words.unreadView], [activityHref, "at", words.activity]] as const).map(([href, icon, label]) => ({ key: href, sign: "", icon, user: "", label, note: "", text: href }));
  const go = async (choice: Choice): Promise<void> => {
    const href = choice.icon ? choice.text : roomHref(await roomOf(chat, choice));
    closeDialog();
    if (location.hash === href && !touch.matches) requestAnimationFrame(() => document.querySelector<HTMLElement>(".room .composer textarea")?.focus());
    goTo(href);
  };
  return (
    <Dialog title={words.goToPlace}>
      <PlacePicker chat={chat} views={views} choose={go} />
    </Dialog>
  );
}
