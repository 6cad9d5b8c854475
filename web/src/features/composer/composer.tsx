// Where messages are written.

import type { Attachment, Draft, Message } from "@klatch/client";
import { timelineKey } from "@klatch/client/core";
import { signal, untracked, useComputed, useSignal, useSignalEffect, type Signal } from "@preact/signals";
import type { RefObject } from "preact";
import { useEffect, useId, useMemo, useRef } from "preact/hooks";
import { words } from "../../i18n/words.ts";
import { withCustomEmoji } from "../../markdown/shortcodes.tsx";
import { summary } from "../../markdown/summary.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { isolated } from "../../text/isolate.ts";
import { activeElement } from "../../ui/focus.ts";
import { Icon, IconButton } from "../../ui/icon.tsx";
import { isComposing, replaceText, onTouch, touch } from "../../ui/keyboard.ts";
import { optionId } from "../../ui/option-id.ts";
import { chooseEmoji } from "../emoji/open-dialog.tsx";
import { attach, uploading } from "../files/attach.ts";
import { FileInput } from "../files/file-input.tsx";
import type { Submitted } from "../files/uploads.tsx";
import { ballotOf } from "../polls/ballot.ts";
import { quoting } from "../timeline/quote.ts";
import { lengthOf } from "./length.ts";

export interface ComposerProps {
  room: string;
  root?: string; // of the thread that it writes in
  label: string;
  input: RefObject<HTMLTextAreaElement | null>;
  insertion: Signal<string>; // what another part of the page puts into the text
  posted: () => void;
  alsoInRoom?: Signal<boolean> | undefined; // whether a reply is to stand in the room too
}

/** Returns the key of a composer's draft. */
export const placeOf = (room: string, root?: string): string => (root ? `${room}/${root}` : room);

const assistance = signal<typeof import("./assistant.ts") | null>(null);

export function Composer({ room, root, label, input, insertion, posted, alsoInRoom }: ComposerProps) {
  const chat = useChat();
  const { drafts, store } = chat;
  const list = useId();
  const help = assistance.value;
  const assistant = useMemo(() => help && new help.Assistant(chat, room, input), [help, room]);
  const completer = assistant?.completer;
  const resolving = useRef(false);
  const typedEarly = useRef(false); // before the assistant was there
  useEffect(() => {
    if (!assistant) import("./assistant.ts").then((loaded) => (assistance.value = loaded), console.warn);
    else if (activeElement() === input.current && typedEarly.current) void assistant.typed();
  }, [assistant]);
  const place = placeOf(room, root);
  const draft = useSignal(drafts.get(place));
  const edit = useComputed(() => drafts.edit(place));
  const text = useComputed(() => edit.value?.text ?? draft.value);
  useEffect(() => {
    if (!import.meta.env.WIDGET && !touch.matches) input.current?.focus();
  }, []);
  const setDraft = (value: string): void => drafts.set(place, (draft.value = value));
  const set = (value: string): void => (edit.peek() ? drafts.setEdit(place, { ...edit.peek()!, text: value }) : setDraft(value));
  // What another tab writes, or was kept, shows here, unless somebody writes here.
  const takeOver = (): void => {
    const told = drafts.told.peek(place);
    if (told === undefined) return;
    draft.value = told;
    drafts.told.delete(place);
  };
  useSignalEffect(() => {
    const told = drafts.told.get(place) !== undefined;
    const writes = !edit.peek() && draft.peek() !== "" && document.hasFocus() && activeElement() === input.current;
    if (told && !writes) untracked(takeOver);
  });
  const caret = (): number => input.current?.selectionStart ?? 0;
  const insert = (by: string): void => void (input.current && replaceText(input.current, { from: caret(), to: input.current.selectionEnd, by }));
  useSignalEffect(() => {
    const what = insertion.value;
    if (what) untracked(() => insert(/\S$/.test(text.peek().slice(0, caret())) ? ` ${what}` : what));
    insertion.value = "";
  });
  const length = useComputed(() => lengthOf(text.value, store.maxMessageBytes.value));
  const tooLong = length.value !== null && length.value.letters > length.value.most;

  const wait = edit.value ? 0 : (assistant?.wait.value ?? 0);

  const part = uploading.value;
  const shelf = `${store.myId}/${place}`;
  const uploads = part?.uploadsAt(chat.client, shelf);
  const chooser = useRef<HTMLInputElement>(null);
  const takeFiles = (files: ArrayLike<File>): void => attach(chat, shelf, files);

  const deliver = (message: Draft, inRoom?: boolean, to?: string): void => {
    const sent = chat.client.send(room, { ...message, ...(root ? { replyTo: root, threadOnly: !inRoom } : { replyTo: to || undefined }) });
    assistant?.sent(sent, place);
  };
  const postPoll = (body: string, data: unknown): void => {
    deliver({ body, data }, alsoInRoom?.peek());
    posted();
  };
  /** When a message has waited for its files, this composer may be gone, and the draft may be a newer one. */
  const post = ({ text, body = text, to, inRoom, voice }: Submitted, attachments?: Attachment[]): void => {
    // A reply to a reply would start a thread of its own, so in a thread it names the root and quotes the other.
    const quote = to && to !== root ? quoting(to) : undefined;
    deliver({ body: body.trim(), attachments, data: voice ? { klatch: { ...quote?.klatch, voice } } : quote }, inRoom, to);
    if (drafts.get(place) === text) {
      drafts.set(place, "");
      if (drafts.replyTo(place) === to) drafts.setReplyTo(place, "");
    }
    draft.value = drafts.get(place);
    posted();
  };
  /** Puts usernames in the place of display names. Only a large room has to wait for the server. */
  const resolve = async (typed: string, before?: string): Promise<string> => {
    resolving.current = true;
    const resolved = await assistant!.members.resolve(typed, before);
    resolving.current = false;
    return resolved;
  };
  const send = async (): Promise<void> => {
    const text = draft.peek();
    if (text[0] === "/" && !uploads?.items.peek().length) {
      resolving.current = true;
      const ran = await import("./assistant.ts").then((loaded) => loaded.runDraft(chat, place, text, setDraft), () => chat.report(words.unreachable));
      resolving.current = false;
      if (ran !== false) return;
    }
    if (assistant?.holdsBack()) return;
    const message = { text, to: drafts.replyTo(place), inRoom: alsoInRoom?.peek() === true };
    const body = assistant && text.includes("@") ? await resolve(text) : text;
    if (shelf !== `${store.myId}/${place}`) return; // signed out meanwhile
    if (uploads?.items.peek().length) return uploads.submit({ ...message, body });
    if (!text.trim()) return;
    const now = draft.peek();
    const next = now.startsWith(text) ? now.slice(text.length) : ""; // typed meanwhile
    if (next) drafts.set(place, text);
    post({ ...message, body });
    if (next) setDraft(next);
  };
  const submit = async (): Promise<void> => {
    if (tooLong) return chat.report(words.tooLong); // the text stays, to be made shorter
    if (resolving.current) return;
    completer?.close();
    const e = edit.peek();
    if (!e) return send();
    const body = e.text.trim();
    const m = store.quoted(room, e.id);
    if (!body && !m?.attachments?.length) return;
    try {
      const changed = body !== m?.body && (await chat.client.edit({ room, id: e.id }, assistant ? await resolve(body, m?.body) : body));
      if (changed) assistant?.edited(m, changed);
      if (edit.peek()?.id === e.id) drafts.setEdit(place, null);
    } catch (error) {
      chat.report(words.notChanged(errorText(error))); // the text stays, to try again
    }
  };
  const cancel = (): void => {
    if (edit.peek()) drafts.setEdit(place, null);
    else drafts.setReplyTo(place, "");
    input.current?.focus();
  };
  /** A key that is used here is prevented, so that Escape closes nothing else. */
  const key = (e: KeyboardEvent): void => {
    if (isComposing(e)) return;
    if (assistant?.key(e)) return e.preventDefault();
    const plain = !edit.peek() && !drafts.replyTo(place);
    const own = e.key === "ArrowUp" && plain && !text.peek() && lastOwn(chat, timelineKey(room, root));
    if (e.key === "Enter" && !e.shiftKey && !touch.matches) void submit();
    else if (e.key === "Escape" && !plain) cancel();
    else if (own) drafts.setEdit(place, { id: own.id, text: own.body });
    else return;
    e.preventDefault();
  };
  return (
    <form
      class="composer"
      onSubmit={(e) => {
        e.preventDefault();
        void submit();
      }}
    >
      {help && assistant && <help.Hints room={room} place={place} text={text.value} wait={wait} tick={assistant.tick} sent={assistant.lastMention.value} late={assistant.lateMention} />}
      <Note room={room} place={place} cancel={cancel} />
      {help && assistant && <help.Suggestions id={list} completer={assistant.completer} take={assistant.take} />}
      {part && uploads && <part.UploadList uploads={uploads} post={post} text={draft.value} alsoInRoom={alsoInRoom} />}
      <div class="composer-line">
        <IconButton name="clip" label={words.attach} onClick={() => chooser.current?.click()} />
        <FileInput input={chooser} take={takeFiles} />
        <div class="writing" data-text={`${text.value} `}>
          <textarea
            ref={input}
            rows={1}
            dir="auto"
            placeholder={label}
            aria-label={label}
            data-testid="composer"
            aria-autocomplete="list"
            aria-controls={completer?.choices.value.length ? list : undefined}
            aria-activedescendant={completer?.choices.value.length ? optionId(list, completer.chosen.value) : undefined}
            value={text.value}
            onInput={(e) => {
              set(e.currentTarget.value);
              if (text.peek() && !edit.peek()) chat.client.sendTyping(room, root);
              typedEarly.current = !assistant;
              if (e.inputType !== "historyUndo") void assistant?.typed(); // what was undone is not to be done again
            }}
            onPaste={(e) => {
              const { files = [], types = [] } = e.clipboardData ?? {};
              if (files.length === 0 || (types.includes("text/plain") && types.includes("text/html"))) return assistant?.paste(e); // a table has a picture of itself
              e.preventDefault();
              takeFiles(files);
            }}
            onBlur={() => {
              completer?.close();
              takeOver();
            }}
            onClick={() => void assistant?.look()}
            onKeyDown={key}
          />
        </div>
        {length.value && (
          <span class={tooLong ? "length over" : "length"} role="status" data-testid="length">
            {words.lengthOf(length.value.letters, length.value.most)}
          </span>
        )}
        {help && assistant && <help.Tools assistant={assistant} take={takeFiles} post={postPoll} draft={!import.meta.env.WIDGET && !edit.value && { room, root, place, alsoInRoom, setDraft, uploads }} />}
        {!onTouch.value && <IconButton name="smile" label={words.chooseEmoji} onClick={(e) => chooseEmoji(insert, e.currentTarget)} />}
        <button type="submit" class="send" title={words.send} aria-label={words.send} disabled={wait > 0 || (text.value.trim() === "" && !uploads?.items.value.length)}>
          <Icon name="send" />
        </button>
      </div>
    </form>
  );
}

/** Says which message is edited or replied to. */
function Note({ room, place, cancel }: { room: string; place: string; cancel: () => void }) {
  const chat = useChat();
  const edit = chat.drafts.edit(place);
  const id = edit?.id ?? chat.drafts.replyTo(place);
  const m = id && chat.store.quoted(room, id);
  useEffect(() => void (id && chat.lookup.quote(room, id)), [id, !m]);
  if (!id) return null;
  return (
    <div class="composer-note" data-testid="composer-note">
      <Icon name={edit ? "pencil" : "reply"} />
      {edit || !m ? (
        <span>{edit ? words.editing : `${words.inReplyTo} ${words.earlierMessage}`}</span>
      ) : (
        <span>
          <bdi>{words.replyingTo(isolated(chat.names.titleOf(m.user)))}</bdi> <bdi class="soft">{withCustomEmoji(chat.withNames(summary(m), m))}</bdi>
        </span>
      )}
      <IconButton name="close" label={words.cancel} onClick={cancel} />
    </div>
  );
}

/** The last message of one's own, once it is sent. */
function lastOwn(chat: Chat, timeline: string): Message | undefined {
  const rows = chat.store.timeline(timeline).rows.peek();
  const own = rows.findLast((e) => {
    const { message: m } = e.shown.peek();
    return m.user === chat.store.myId && !m.deleted && !m.event && !ballotOf(m);
  });
  return own?.shown.peek().state === "sent" ? own.shown.peek().message : undefined;
}
