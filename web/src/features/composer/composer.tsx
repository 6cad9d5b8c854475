// Where messages are written.

import { withAsk, type Draft, type Message } from "@klatch/client";
import { timelineKey } from "@klatch/client/core";
import { signal, untracked, useComputed, useSignal, useSignalEffect, type Signal } from "@preact/signals";
import type { RefObject } from "preact";
import { useEffect, useId, useMemo, useRef } from "preact/hooks";
import { words } from "../../i18n/words.ts";
import { withCustomEmoji } from "../../markdown/shortcodes.tsx";
import { summary } from "../../markdown/summary.ts";
import { placeOf } from "../../offline/drafts.ts";
import { askDrafts, setAskDraft } from "../../state/asks.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { can, mayUpload } from "../../state/rights.ts";
import { isolated } from "../../text/isolate.ts";
import { activeElement } from "../../ui/focus.ts";
import { Icon, IconButton } from "../../ui/icon.tsx";
import { replaceText, onTouch, touch } from "../../ui/keyboard.ts";
import { chooseEmoji } from "../emoji/open-dialog.tsx";
import { attach, attaching, loadUploads, uploading } from "../files/attach.ts";
import { FileInput } from "../files/file-input.tsx";
import { ballotOf } from "../polls/ballot.ts";
import { quoting } from "../timeline/quote.ts";
import { lengthOf } from "./length.ts";
import { TextField } from "./text-field.tsx";

export interface ComposerProps {
  room: string;
  root?: string; // of the thread that it writes in
  label: string;
  input: RefObject<HTMLTextAreaElement | null>;
  insertion: Signal<string>; // what another part of the page puts into the text
  posted: () => void;
  edit: (m: Message) => void;
}

const assistance = signal<typeof import("./extras.ts") | null>(null);

export function Composer({ room, root, label, input, insertion, posted, edit }: ComposerProps) {
  const chat = useChat();
  const { drafts, store } = chat;
  const list = useId();
  const help = assistance.value;
  const assistant = useMemo(() => help && new help.Assistant(chat, room, input), [help, room]);
  const resolving = useRef(false);
  const waiting = useRef<string[]>([]); // the draft at each Send that came while an earlier one was resolving
  const typedEarly = useRef(false); // before the assistant was there
  useEffect(() => {
    if (!assistant) import("./extras.ts").then((loaded) => (assistance.value = loaded), console.warn);
    else if (activeElement() === input.current && typedEarly.current) void assistant.typed();
  }, [assistant]);
  const place = placeOf(room, root);
  const draft = useSignal(drafts.get(place));
  useEffect(() => {
    if (!import.meta.env.WIDGET && !touch.matches && !activeElement()?.closest(".editor")) input.current?.focus();
  }, []);
  const setDraft = (value: string): void => drafts.set(place, (draft.value = value));
  // What another tab writes, or was kept, shows here, unless somebody writes here.
  const takeOver = (): void => {
    const told = drafts.told.peek(place);
    if (told === undefined) return;
    draft.value = told;
    drafts.told.delete(place);
  };
  useSignalEffect(() => {
    const told = drafts.told.get(place) !== undefined;
    const writes = draft.peek() !== "" && document.hasFocus() && activeElement() === input.current;
    if (told && !writes) untracked(takeOver);
  });
  const caret = (): number => input.current?.selectionStart ?? 0;
  const insert = (by: string): void => void (input.current && replaceText(input.current, { from: caret(), to: input.current.selectionEnd, by }));
  useSignalEffect(() => {
    const what = insertion.value;
    if (what) untracked(() => insert(/\S$/.test(draft.peek().slice(0, caret())) ? ` ${what}` : what));
    insertion.value = "";
  });
  const length = useComputed(() => lengthOf(draft.value, store.maxMessageBytes.value));
  const wait = assistant?.wait.value ?? 0;

  const part = uploading.value;
  const hasFiles = useComputed(() => drafts.files(place) !== "").value;
  useEffect(() => void (hasFiles && loadUploads().catch(console.warn)), [hasFiles]);
  const chooser = useRef<HTMLInputElement>(null);
  const chooseFiles = (): void => {
    chooser.current?.click();
    loadUploads().catch(() => undefined); // `attach` reports a failure
  };
  const takeFiles = (files: ArrayLike<File>): void => attach(chat, place, files);

  const deliver = (message: Draft, to?: string): void => {
    const sent = chat.client.send(room, { ...message, ...(root ? { replyTo: root, threadOnly: !drafts.alsoInRoom(place) || can(room, "reply") } : { replyTo: to || undefined }) });
    assistant?.sent(sent, place);
    drafts.setAlsoInRoom(place, false);
    posted();
  };
  const postPoll = (body: string, data: unknown): void => deliver({ body, data });
  /** Moves the draft into the outbox. What was typed after `text`, while Send waited for something, stays. */
  const post = (text: string, body: string, to: string, held: boolean): boolean => {
    const loaded = uploading.peek();
    const files = loaded && new loaded.DraftFiles(chat, place);
    if (files && loaded.holdsBack(files, input.current?.form)) return false;
    const { attachments, voice } = files?.forMessage() ?? {};
    if (!text.trim() && !attachments?.length) return false;
    // A reply to a reply would start a thread of its own, so in a thread it names the root and quotes the other.
    const quote = to && to !== root ? quoting(to) : undefined;
    const data = voice ? { klatch: { ...quote?.klatch, voice } } : quote;
    const ask = import.meta.env.WIDGET ? undefined : askDrafts.peek()[place];
    if (ask?.problem?.of === text) {
      chat.report(ask.problem.text);
      return false;
    }
    deliver({ body: body.trim(), attachments, held, data: ask ? withAsk(ask.options, data) : data }, to);
    if (ask) setAskDraft(place, undefined);
    const typed = draft.peek();
    if (drafts.get(place) === typed && typed.startsWith(text)) drafts.set(place, typed.slice(text.length));
    draft.value = drafts.get(place); // or another tab's newer draft
    if (drafts.replyTo(place) === to) drafts.setReplyTo(place, "");
    if (files) drafts.setFiles(place, "");
    return true;
  };
  /** Reports whether the draft's files are ready to be sent. Their code may still be loading. */
  const awaitFiles = async (): Promise<boolean> => {
    resolving.current = true;
    const ready = await (attaching.peek() ?? loadUploads()).then(() => true, (e: unknown) => void chat.report(errorText(e)));
    resolving.current = false;
    return ready === true;
  };
  /** Puts usernames in the place of display names. Only a large room has to wait for the server. */
  const resolve = async (typed: string): Promise<string> => {
    resolving.current = true;
    const resolved = await assistant!.members.resolve(typed);
    resolving.current = false;
    return resolved;
  };
  /** Sends the start of the draft, and reports whether that is in the outbox. */
  const send = async (text: string): Promise<boolean> => {
    const to = drafts.replyTo(place);
    const { closed } = chat.client.core;
    if ((attaching.peek() || (drafts.files(place) && !uploading.peek())) && !(await awaitFiles())) return false;
    let held = false;
    if (text[0] === "/" && !drafts.files(place)) {
      resolving.current = true;
      const kind = await import("../bots/commands.ts").then((loaded) => loaded.runDraft(chat, place, text, setDraft), () => "unknown");
      resolving.current = false;
      if (kind === "command") return false;
      held = kind === "unknown";
    }
    if (assistant?.holdsBack()) return false;
    const body = assistant && text.includes("@") ? await resolve(text) : text;
    return !closed.aborted && post(text, body, to, held); // unless the user has signed out meanwhile
  };
  /** Sends the draft, and then each message that was written while that waited. */
  const sendAll = async (): Promise<void> => {
    let text = draft.peek();
    while (await send(text)) {
      const sent = text;
      waiting.current = waiting.current.filter((typed) => typed.startsWith(sent) && typed !== sent).map((typed) => typed.slice(sent.length));
      text = waiting.current.shift() ?? "";
      if (!text || !draft.peek().startsWith(text)) break;
    }
    waiting.current = [];
  };
  const submit = async (): Promise<void> => {
    if (resolving.current) return void waiting.current.push(draft.peek());
    waiting.current = [];
    if (assistant?.isPasting) {
      resolving.current = true;
      const formatted = await assistant.pasted();
      resolving.current = false;
      if (!formatted) return;
    }
    if (length.value && length.value.letters > length.value.most) return chat.report(words.tooLong); // the text stays, to be made shorter
    assistant?.finish();
    return sendAll();
  };
  const cancel = (): void => {
    drafts.setReplyTo(place, "");
    input.current?.focus();
  };
  const press = (key: string): boolean => {
    const replies = drafts.replyTo(place);
    const own = key === "ArrowUp" && !replies && !draft.peek() && lastOwn(chat, timelineKey(room, root));
    if (key === "Escape" && replies) cancel();
    else if (own) edit(own);
    else return false;
    return true;
  };
  const write = (text: string): void => {
    setDraft(text);
    if (text && !can(room, "reply")) chat.client.sendTyping(room, root);
    typedEarly.current = !assistant;
  };
  const form = (
    <form
      class="composer"
      onSubmit={(e) => {
        e.preventDefault();
        void submit();
      }}
    >
      {help && assistant && <help.Hints room={room} place={place} text={draft.value} wait={wait} tick={assistant.tick} sent={assistant.lastMention.value} late={assistant.lateMention} />}
      <Note room={room} place={place} cancel={cancel} />
      {help && assistant && <help.Suggestions id={list} completer={assistant.completer} take={assistant.take} />}
      {part && hasFiles && <part.UploadList files={new part.DraftFiles(chat, place)} />}
      <div class="composer-line">
        {mayUpload() && <IconButton name="clip" label={words.attach} onClick={chooseFiles} />}
        <FileInput input={chooser} take={takeFiles} />
        <TextField input={input} assistant={assistant} list={list} label={label} testid="composer" text={draft.value} length={length.value} write={write} submit={() => void submit()} press={press} takeFiles={takeFiles} left={takeOver} />
        {help && assistant && <help.Tools assistant={assistant} take={takeFiles} post={postPoll} draft={!import.meta.env.WIDGET && { room, root, place, setDraft, hasFiles }} />}
        {!onTouch.value && <IconButton name="smile" label={words.chooseEmoji} onClick={(e) => chooseEmoji(insert, e.currentTarget)} />}
        <button type="submit" class="send" title={words.send} aria-label={words.send} disabled={wait > 0 || (draft.value.trim() === "" && !hasFiles)}>
          <Icon name="send" />
        </button>
      </div>
    </form>
  );
  return (
    <>
      {help && assistant && <help.EditDock room={room} place={place} composer={assistant} />}
      {form}
    </>
  );
}

/** Says which message is replied to. */
function Note({ room, place, cancel }: { room: string; place: string; cancel: () => void }) {
  const chat = useChat();
  const id = chat.drafts.replyTo(place);
  const m = id && chat.store.quoted(room, id);
  useEffect(() => void (id && chat.lookup.quote(room, id)), [id, !m]);
  if (!id) return null;
  return (
    <div class="composer-note" data-testid="composer-note">
      <Icon name="reply" />
      {!m ? (
        <span>{`${words.inReplyTo} ${words.earlierMessage}`}</span>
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
