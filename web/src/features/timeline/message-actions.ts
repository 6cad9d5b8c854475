// What the user can do with a message. The toolbar and the sheet show the same list.

import type { Message } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import { withoutGaps } from "../../markdown/copied.ts";
import { escapeNames } from "../../markdown/escape-names.ts";
import type { Chat } from "../../state/chat.ts";
import { can, isAppMode } from "../../state/rights.ts";
import { messageLink } from "../../state/links.ts";
import { copyText } from "../../ui/clipboard.ts";
import { touch } from "../../ui/keyboard.ts";
import type { IconName } from "../../ui/lazy-icon.tsx";
import { forwardMessage } from "../cards/open-dialog.tsx";
import { remindMe } from "../later/open.tsx";
import { removeReactions, reportMessage } from "../moderation/open-dialog.tsx";
import { pinAction } from "../pins/pin-action.ts";
import { ballotOf } from "../polls/ballot.ts";
import { editPoll, isClosed, showReactors } from "../polls/open-dialog.tsx";
import { copyPublicLink, isPublished } from "../publish/public-link.ts";
import { saveAction } from "../saved/actions.ts";
import type { RowActions } from "./row-actions.ts";

const fewReactors = 10; // a tooltip shows so many well

export interface MessageAction {
  icon: IconName;
  label: string;
  run: () => void;
  /** The toolbar has an icon for it. The others are in its menu. */
  frequent?: boolean;
  danger?: boolean;
}

export function actionsOn(chat: Chat, m: Message, act: RowActions): MessageAction[] {
  const member = Boolean(chat.store.rooms.get(m.room)?.role); // only members have a read marker
  const own = m.user === chat.store.myId;
  const posts = can(m.room, "post");
  const copy = (text: string, done: string) => (): void => void copyText(text).then((ok) => chat.report(ok ? done : words.notCopied));
  const remove: MessageAction | false = can(m.room, own ? "delete_own" : "delete_others") && { icon: "trash", label: words.delete, danger: true, run: () => act.remove(m) };
  if (m.event) return remove ? [remove] : [];
  const all: (MessageAction | false)[] = [
    posts && { icon: "reply", label: words.reply, frequent: true, run: () => act.reply(m) },
    !import.meta.env.WIDGET && (posts || can(m.room, "reply")) && !act.root && { icon: "thread", label: words.replyInThread, frequent: true, run: () => act.thread(m.thread ? m.id : (m.reply_to ?? m.id)) },
    !import.meta.env.WIDGET && !chat.hides(m) && { icon: "share", label: words.forward, run: () => forwardMessage(m) },
    touch.matches && m.body !== "" && !chat.hides(m) && { icon: "copy", label: words.copyMessage, run: () => copy(escapeNames(withoutGaps(m.body)), words.messageCopied)() },
    !import.meta.env.WIDGET && { icon: "link", label: words.copyLink, run: copy(messageLink(m), words.linkCopied) },
    !import.meta.env.WIDGET && isPublished(chat, m) && { icon: "globe", label: words.copyPublicLink, run: () => void copyPublicLink(chat, m) },
    !import.meta.env.WIDGET && member && { icon: "unread", label: words.markUnread, run: () => act.markUnread(m) },
    !import.meta.env.WIDGET && pinAction(chat, m),
    !import.meta.env.WIDGET && saveAction(chat, m),
    !import.meta.env.WIDGET && !isAppMode() && { icon: "clock", label: words.scheduled.remindMe, run: () => remindMe(m) },
    !import.meta.env.WIDGET && Boolean(m.reactions?.some((r) => r.count > fewReactors)) && { icon: "users", label: words.whoReacted, run: () => showReactors(m) },
    own && !ballotOf(m) && can(m.room, "edit_own") && (m.thread_only === true || !can(m.room, "reply")) && { icon: "pencil", label: words.edit, run: () => act.edit(m) },
    !import.meta.env.WIDGET && own && Boolean(ballotOf(m)) && can(m.room, "edit_own") && !isClosed(chat, m) && { icon: "pencil", label: words.editPoll, run: () => editPoll(m) },
    !own && !m.system && can(m.room, "report") && { icon: "flag", label: words.reportMessage, run: () => reportMessage(m) },
    Boolean(m.reactions?.length) && can(m.room, "delete_others") && { icon: "close", label: words.removeReactions, run: () => removeReactions(m) },
    remove,
  ];
  return all.filter((action) => action !== false);
}
