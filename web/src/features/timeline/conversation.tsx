// A timeline with its composer. A room and a thread are each one of these.

import { hasCode, type Message } from "@klatch/client";
import { useSignal, type Signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useRef } from "preact/hooks";
import { words } from "../../i18n/words.ts";
import { isChanged, placeOf } from "../../offline/drafts.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { can, knownRights, mayWrite, writesOnlyToStaff } from "../../state/rights.ts";
import { openThread, redirectToThread, route } from "../../state/route.ts";
import { useWording } from "../../state/wording.ts";
import { Confirm, openDialog } from "../../ui/dialog.tsx";
import { firstFrame } from "../../ui/first-frame.ts";
import { holdKeys } from "../../ui/held-keys.ts";
import { lazy } from "../../ui/lazy.tsx";
import { Composer, type ComposerProps } from "../composer/composer.tsx";
import { RowEditor } from "../composer/lazy-editor.tsx";
import { Stranded } from "../outbox/lazy-parts.ts";
import { messageSomeone, showPerson } from "../people/open-dialog.tsx";
import { takeJoinRequest } from "../publish/join-request.ts";
import type { JoinBarProps } from "../rooms/join-bar.tsx";
import type { MessageListController } from "./message-list-controller.ts";
import { Announcer, MessageList } from "./message-list.tsx";
import { hasReacted, noteReaction } from "./quick-reactions.ts";
import type { RowActions } from "./row-actions.ts";

const JoinBar = /* @__PURE__ */ lazy<JoinBarProps>(async () => (await import("../rooms/join-bar.tsx")).JoinBar, () => <div class="join-bar" />);
const AudienceNote = /* @__PURE__ */ lazy<{ room: string }>(async () => (await import("../audience/audience-note.tsx")).AudienceNote);

interface ConversationProps {
  controller: MessageListController;
  label: string; // of the list
  prompt: string; // of the composer
  goTo: (id: string) => void;
  children?: ComponentChildren; // between the list and the composer
}

export function Conversation({ controller, label, prompt, goTo, children }: ConversationProps) {
  const chat = useChat();
  const { room, root } = controller;
  const input = useRef<HTMLTextAreaElement>(null);
  const insertion = useSignal("");
  const act = useMemo(() => rowActions(chat, controller, goTo, input, insertion), [controller]);
  const posted = (): void => controller.toNewest();
  const place = placeOf(room, root);
  const r = chat.store.rooms.get(room);
  const isMember = Boolean(r?.role);
  useEffect(() => {
    if (!import.meta.env.WIDGET && isMember) takeJoinRequest(room); // or it would undo their leaving
  }, [room, isMember]);
  const alone = knownRights.value[room]?.alone;
  const closed = import.meta.env.WIDGET ? useWording().closed : undefined;
  return (
    <>
      <MessageList controller={controller} act={act} label={label} />
      <Announcer id={controller.id} />
      {children}
      {Boolean(r?.published_from || knownRights.value[room]?.guests) && <AudienceNote room={room} />}
      {!mayWrite(room, root) && (r?.archived || knownRights.value[room]) && chat.drafts.rooms.get(place) && <Stranded places={[place]} />}
      {!import.meta.env.WIDGET && r?.role === "" ? (
        <JoinBar room={r} root={root} />
      ) : !mayWrite(room, root) ? (
        <p class="archived" role="status" data-testid="read-only">
          {r?.archived ? (closed ?? words.archived) : knownRights.value[room] && (r?.announcement ? words.announcementOnly : alone ? `${words.alone[alone]}. ${words.noReader}` : words.cannotPost)}
          {!import.meta.env.WIDGET && can(room, "reply") && ` ${words.mayReply}`}
          {!import.meta.env.WIDGET && r?.announcement && writesOnlyToStaff() && (
            <button type="button" onClick={() => messageSomeone(chat)}>{words.messageStaff}</button>
          )}
        </p>
      ) : !import.meta.env.WIDGET && firstFrame.value ? (
        <div class="composer">
          <div class="composer-line" />
        </div>
      ) : (
        <Composer room={room} root={root} label={prompt} input={input} insertion={insertion} posted={posted} edit={act.edit} />
      )}
    </>
  );
}

/** Returns what the rows of a list do. `input`, `insertion` and `focus` belong to its composer. */
export function rowActions(
  chat: Chat,
  list: Pick<MessageListController, "room" | "root" | "markUnreadFrom">,
  goTo: (id: string) => void,
  input: ComposerProps["input"],
  insertion: Signal<string>,
  focus = (): void => input.current?.focus(),
): RowActions {
  const { room, root } = list;
  const report = (e: unknown): void => chat.report(errorText(e));
  const place = placeOf(room, root);
  /** Begins an edit, and asks first if that loses the typed text of another. */
  const edit = ({ id, body }: Message): void => {
    const { drafts } = chat;
    const other = drafts.edit(place);
    const then = (): void => {
      if (other?.id !== id) drafts.setEdit(place, { id, text: body, base: body });
      drafts.askedToEdit.value = place;
      if (!import.meta.env.WIDGET) holdKeys(".editor textarea", RowEditor.load());
    };
    if (!other || other.id === id || !isChanged(other)) then();
    else openDialog(<Confirm title={words.discardEditAsk} text={words.discardEditText} yes={words.discard} then={then} />);
  };
  return {
    root,
    goTo,
    react: (m, emoji) => {
      if (!can(room, "react")) return;
      if (!hasReacted(m, emoji)) noteReaction(emoji);
      chat.client.toggleReaction(m, emoji).catch(report);
    },
    reply: (m) => {
      chat.drafts.setReplyTo(place, m.id);
      focus();
    },
    edit,
    remove: (m) => {
      const then = (): void => void chat.client.delete(m).catch(report);
      openDialog(<Confirm title={words.deleteAsk} text={words.deleteText} yes={words.delete} then={then} />);
    },
    markUnread: (m) => list.markUnreadFrom(m.id),
    who: (user, anchor) => import.meta.env.WIDGET || showPerson(chat, user, anchor, input.current?.isConnected ? (name) => (insertion.value = `@${name} `) : undefined),
    thread: (id) => import.meta.env.WIDGET || openThread(room, id),
  };
}

/** Shows a message of a room. A reply opens in its thread if only that shows it, or if a link led to it. */
export async function showMessage(chat: Chat, controller: MessageListController, id: string, linked = false): Promise<void> {
  const { room } = controller;
  const from = route.peek();
  const isWanted = (): boolean => controller.isShown && route.peek() === from; // a slow response must not undo a later link
  try {
    const found = await controller.goTo(id);
    const { reply_to: root, deleted, user } = chat.store.quoted(room, id) ?? (await chat.client.api.message(room, id));
    if (!user && isWanted()) return redirectToThread(room, id); // the placeholder of an expired root
    if (!root || deleted) return found || !isWanted() ? undefined : chat.report(words.goneMessage);
    if (!found && isWanted()) await controller.goTo(root);
    if ((linked || !found) && isWanted()) redirectToThread(room, root, id);
  } catch (e) {
    if (!hasCode(e, "not_found")) chat.report(errorText(e));
    else if (chat.store.timeline(room).repliesTo(id).length === 0) chat.report(words.goneMessage);
    else if (isWanted()) redirectToThread(room, id); // it has expired before its replies
  }
}
