// What one can do with a message, on the row that is pointed at or has the focus.

import type { Entry } from "@klatch/client/core";
import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { messageLink } from "../../state/route.ts";
import { copyText } from "../../ui/clipboard.ts";
import { IconButton } from "../../ui/lazy-icon.tsx";
import { touch } from "../../ui/keyboard.ts";
import { chooseEmoji } from "../emoji/open-dialog.tsx";
import { PinAction } from "../pins/pin-action.tsx";
import type { RowActions } from "./row-actions.ts";
import type { Selection } from "./selection.ts";

export interface ToolsProps {
  entry: Entry;
  act: RowActions;
  selection: Selection;
}

export function Toolbar({ entry, act, selection }: ToolsProps) {
  const chat = useChat();
  const { store } = chat;
  const choosing = useSignal(false);
  const ref = useRef<HTMLDivElement>(null);
  const m = entry.shown.value.message;
  const own = m.user === store.me.value?.id;
  const room = store.rooms.get(m.room);
  const controller = (room?.role === "owner" || room?.role === "moderator") && !room.direct;
  useEffect(() => {
    if (choosing.value) ref.current?.querySelector("button")?.focus();
  }, [choosing.value]);
  /** Where people touch the screen, the toolbar is in the place of the room's name: it goes when it has been used. */
  const done = (): void => {
    if (touch.matches) selection.set("");
  };
  const then = (what: () => void) => (): void => {
    what();
    done();
  };
  const choose = (emoji: string): void => {
    choosing.value = false;
    act.react(m, emoji);
    ref.current?.closest<HTMLElement>(".row")?.focus();
    done();
  };
  /** Opens a dialog after which the focus is on the row: what is here may have gone by then. */
  const fromRow = (open: () => void): void => {
    ref.current?.closest<HTMLElement>(".row")?.focus();
    choosing.value = false;
    open();
    done();
  };
  const copy = async (): Promise<void> => chat.report((await copyText(messageLink(m))) ? words.linkCopied : words.notCopied);
  const leave = (e: KeyboardEvent): void => {
    if (e.key !== "Escape" || !choosing.value) return;
    e.stopPropagation();
    choosing.value = false;
    ref.current?.closest<HTMLElement>(".row")?.focus();
  };
  return (
    <div ref={ref} class="tools" role="toolbar" aria-label={words.actions} onKeyDown={leave}>
      {touch.matches && <IconButton name="close" label={words.close} onClick={done} />}
      {choosing.value ? (
        <>
          {Object.entries(words.emoji).map(([emoji, label]) => (
            <button key={emoji} type="button" class="icon-button" title={label} aria-label={label} onClick={() => choose(emoji)}>
              {emoji}
            </button>
          ))}
          <IconButton name="plus" label={words.moreEmoji} onClick={() => fromRow(() => chooseEmoji((emoji) => act.react(m, emoji)))} />
        </>
      ) : (
        <>
          <IconButton name="smile" label={words.react} onClick={() => (choosing.value = true)} />
          <IconButton name="reply" label={words.reply} onClick={then(() => act.reply(m))} />
          {!act.root && <IconButton name="thread" label={words.replyInThread} onClick={() => fromRow(() => act.thread(m.thread ? m.id : (m.reply_to ?? m.id)))} />}
          <IconButton name="link" label={words.copyLink} onClick={then(() => void copy())} />
          {!act.root && <IconButton name="unread" label={words.markUnread} onClick={then(() => act.markUnread(m))} />}
          <PinAction chat={chat} message={m} done={done} />
          {own && <IconButton name="pencil" label={words.edit} onClick={then(() => act.edit(m))} />}
          {(own || controller) && <IconButton name="trash" label={words.delete} onClick={() => fromRow(() => act.remove(m))} />}
        </>
      )}
    </div>
  );
}
