// What the user can do with a message. The toolbar and the sheet show the same list.

import type { Message } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import type { Chat } from "../../state/chat.ts";
import { messageLink } from "../../state/route.ts";
import { copyText } from "../../ui/clipboard.ts";
import { touch } from "../../ui/keyboard.ts";
import type { IconName } from "../../ui/lazy-icon.tsx";
import { pinAction } from "../pins/pin-action.ts";
import type { RowActions } from "./row-actions.ts";

export interface MessageAction {
  icon: IconName;
  label: string;
  run: () => void;
  /** It opens a dialog or a thread, after which the focus belongs on the row. */
  opens?: boolean;
}

export function actionsOn(chat: Chat, m: Message, act: RowActions): MessageAction[] {
  const room = chat.store.rooms.get(m.room);
  const member = Boolean(room?.role);
  const own = m.user === chat.store.myId;
  const moderates = (room?.role === "owner" || room?.role === "moderator") && !room.direct;
  const copy = (text: string, done: string) => (): void => void copyText(text).then((ok) => chat.report(ok ? done : words.notCopied));
  const all: (MessageAction | false)[] = [
    member && { icon: "reply", label: words.reply, run: () => act.reply(m) },
    member && !act.root && { icon: "thread", label: words.replyInThread, opens: true, run: () => act.thread(m.thread ? m.id : (m.reply_to ?? m.id)) },
    touch.matches && m.body !== "" && !chat.hides(m) && { icon: "copy", label: words.copyMessage, run: copy(m.body, words.messageCopied) },
    { icon: "link", label: words.copyLink, run: copy(messageLink(m), words.linkCopied) },
    member && !act.root && { icon: "unread", label: words.markUnread, run: () => act.markUnread(m) },
    pinAction(chat, m),
    member && own && { icon: "pencil", label: words.edit, run: () => act.edit(m) },
    member && (own || moderates) && { icon: "trash", label: words.delete, opens: true, run: () => act.remove(m) },
  ];
  return all.filter((action) => action !== false);
}
