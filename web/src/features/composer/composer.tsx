// Where messages are written.

import type { Message } from "@klatch/client";
import { untracked, useComputed, useSignal, useSignalEffect, type Signal } from "@preact/signals";
import { useEffect, useId, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { words } from "../../i18n/words.ts";
import { summary } from "../../markdown/summary.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import type { Replacement } from "../../text/completion.ts";
import { isolated } from "../../text/isolate.ts";
import { Icon, IconButton } from "../../ui/icon.tsx";
import { isComposing, replaceText, touch } from "../../ui/keyboard.ts";
import { optionId } from "../../ui/option-id.ts";
import { chooseEmoji } from "../emoji/open-dialog.tsx";
import { attach, uploading } from "../files/attach.ts";
import { Completer, Suggestions } from "./completer.ts";
import { lengthOf } from "./length.ts";

/** What the text is going to be. */
export type Mode = { kind: "post" } | { kind: "reply"; to: Message } | { kind: "edit"; message: Message };

interface ComposerProps {
  id: string;
  thread?: string; // the message that all is a reply to
  title: string;
  mode: Signal<Mode>;
  insertion: Signal<string>; // what another part of the page puts into the text
  posted: () => void;
  alsoInRoom?: Signal<boolean>; // whether a reply is to stand in the room too
}

export function Composer({ id, thread, title, mode, insertion, posted, alsoInRoom }: ComposerProps) {
  const chat = useChat();
  const input = useRef<HTMLTextAreaElement>(null);
  const list = useId();
  const completer = useMemo(() => new Completer(chat, id), [chat, id]);
  const place = thread ? `${id}/${thread}` : id; // of the draft
  const text = useSignal(chat.drafts.get(place));
  useEffect(() => {
    if (!touch.matches) input.current?.focus();
  }, []);
  const set = (value: string): void => {
    text.value = value;
    if (mode.peek().kind !== "edit") chat.drafts.set(place, value);
  };
  // What another tab writes, or was kept, shows here, unless somebody writes here.
  const takeOver = (): void => {
    const told = chat.drafts.told.peek(place);
    if (told === undefined || mode.peek().kind === "edit") return;
    text.value = told;
    chat.drafts.told.delete(place);
  };
  useSignalEffect(() => {
    const told = chat.drafts.told.get(place) !== undefined;
    const writes = text.peek() !== "" && document.hasFocus() && document.activeElement === input.current;
    if (told && !writes) untracked(takeOver);
  });
  const put = (r: Replacement | null): void => {
    if (r && input.current) replaceText(input.current, r);
  };
  const caret = (): number => input.current?.selectionStart ?? 0;
  const take = (index: number): void => put(completer.take(index, text.peek(), caret()));
  const look = async (): Promise<void> => {
    const typed = text.peek();
    const named = await completer.named(typed, caret()).catch(() => null);
    if (text.peek() !== typed) return;
    if (named) put(named);
    else await completer.look(typed, caret());
  };
  const insert = (what: string): void => put({ from: caret(), to: input.current?.selectionEnd ?? 0, by: what });
  useSignalEffect(() => {
    const what = insertion.value;
    if (what) untracked(() => insert(/\S$/.test(text.peek().slice(0, caret())) ? ` ${what}` : what));
    insertion.value = "";
  });
  const length = useComputed(() => lengthOf(text.value, chat.store.maxMessageBytes.value));
  const tooLong = length.value !== null && length.value.letters > length.value.most;
  const shownMode = useRef<Mode>(mode.peek());
  // Before the next key: after the next frame, the text would mix with what is typed at once.
  useLayoutEffect(() => {
    const old = shownMode.current;
    shownMode.current = mode.value;
    if (mode.value.kind === "edit") text.value = mode.value.message.body;
    else if (old.kind === "edit") text.value = chat.drafts.get(place);
    if (mode.value !== old) input.current?.focus();
  }, [mode.value]);

  const label = thread ? words.reply : words.messageTo(isolated(title));
  const part = uploading.value;
  const shelf = `${chat.store.myId}/${place}`;
  const uploads = part?.uploadsAt(chat.client, shelf);
  const takeFiles = (files: ArrayLike<File>): void => attach(chat, shelf, files);

  const submit = async (): Promise<void> => {
    const body = text.peek().trim();
    const m = mode.peek();
    if (!body && !(m.kind === "edit" ? m.message.attachments : uploads?.items.peek())?.length) return;
    if (tooLong) return chat.report(words.tooLong); // the text stays, to be made shorter
    completer.close();
    if (m.kind === "edit" && !(await change(chat, m.message, body))) return; // the text stays, to try again
    if (m.kind !== "edit") {
      const files = uploads?.take();
      if (files === null) return; // some are on their way: it is sent when they are there
      void chat.client.send(id, { body, replyTo: m.kind === "reply" ? m.to.id : thread, aside: alsoInRoom?.peek() === false, attachments: files });
      set("");
    }
    mode.value = { kind: "post" };
    if (m.kind !== "edit") posted();
  };
  const key = (e: KeyboardEvent): void => {
    if (isComposing(e)) return;
    if (completer.isOpen && completing(e, completer, take)) return e.preventDefault();
    if (e.key === "Enter" && !e.shiftKey && !touch.matches) {
      e.preventDefault();
      void submit();
    } else if (e.key === "Escape" && mode.peek().kind !== "post") {
      mode.value = { kind: "post" };
    } else if (e.key === "ArrowUp" && !thread && !text.peek() && mode.peek().kind === "post") {
      const own = lastOwn(chat, id);
      if (own) mode.value = { kind: "edit", message: own };
      if (own) e.preventDefault();
    }
  };
  return (
    <form
      class="composer"
      onSubmit={(e) => {
        e.preventDefault();
        void submit();
      }}
    >
      <Note mode={mode} />
      <Suggestions id={list} completer={completer} take={take} />
      {part && uploads && <part.UploadList uploads={uploads} submit={() => void submit()} />}
      <div class="composer-line">
        <FileButton icon="clip" label={words.attach} take={takeFiles} />
        <div class="writing" data-text={`${text.value} `}>
          <textarea
            ref={input}
            rows={1}
            dir="auto"
            placeholder={label}
            aria-label={label}
            data-testid="composer"
            aria-autocomplete="list"
            aria-controls={completer.choices.value.length > 0 ? list : undefined}
            aria-activedescendant={completer.choices.value.length > 0 ? optionId(list, completer.chosen.value) : undefined}
            value={text.value}
            onInput={(e) => {
              set(e.currentTarget.value);
              if (text.peek() && mode.peek().kind !== "edit") chat.client.sendTyping(id);
              if (e.inputType !== "historyUndo") void look(); // what was undone is not to be done again
            }}
            onPaste={(e) => {
              const { files = [], types = [] } = e.clipboardData ?? {};
              if (files.length === 0 || (types.includes("text/plain") && types.includes("text/html"))) return; // a table has a picture of itself
              e.preventDefault();
              takeFiles(files);
            }}
            onBlur={() => {
              completer.close();
              takeOver();
            }}
            onClick={() => void completer.look(text.peek(), caret())}
            onKeyDown={key}
          />
        </div>
        {length.value && (
          <span class={tooLong ? "length over" : "length"} role="status" data-testid="length">
            {words.lengthOf(length.value.letters, length.value.most)}
          </span>
        )}
        {touch.matches ? <FileButton icon="camera" label={words.takePicture} take={takeFiles} /> : <IconButton name="smile" label={words.chooseEmoji} onClick={() => chooseEmoji(insert)} />}
        <button type="submit" class="send" title={words.send} aria-label={words.send} disabled={text.value.trim() === "" && !uploads?.items.value.length}>
          <Icon name="send" />
        </button>
      </div>
    </form>
  );
}

/** Asks for files, or with a camera for a picture. */
function FileButton({ icon, label, take }: { icon: "clip" | "camera"; label: string; take: (files: ArrayLike<File>) => void }) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <IconButton name={icon} label={label} onClick={() => input.current?.click()} />
      <input
        ref={input}
        type="file"
        hidden
        multiple
        {...(icon === "camera" ? { accept: "image/*", capture: "environment" } : {})}
        onChange={(e) => {
          take([...(e.currentTarget.files ?? [])]);
          e.currentTarget.value = ""; // so that the same file can be chosen again
        }}
      />
    </>
  );
}

/** What keys do while there are choices; tells whether they did. */
function completing(e: KeyboardEvent, completer: Completer, take: (index: number) => void): boolean {
  if (e.key === "ArrowDown") completer.move(1);
  else if (e.key === "ArrowUp") completer.move(-1);
  else if (e.key === "Enter" && completer.isTyped(completer.chosen.peek())) return false;
  else if ((e.key === "Enter" || e.key === "Tab") && !e.shiftKey) take(completer.chosen.peek());
  else if (e.key === "Escape") completer.dismiss();
  else return false;
  return true;
}

function Note({ mode }: { mode: Signal<Mode> }) {
  const chat = useChat();
  const m = mode.value;
  if (m.kind === "post") return null;
  return (
    <div class="composer-note" data-testid="composer-note">
      <Icon name={m.kind === "reply" ? "reply" : "pencil"} />
      {m.kind === "edit" ? (
        <span>{words.editing}</span>
      ) : (
        <span>
          <bdi>{words.replyingTo(isolated(chat.names.titleOf(m.to.user)))}</bdi> <bdi class="soft">{summary(m.to)}</bdi>
        </span>
      )}
      <IconButton name="close" label={words.cancel} onClick={() => (mode.value = { kind: "post" })} />
    </div>
  );
}

async function change(chat: Chat, m: Message, body: string): Promise<boolean> {
  try {
    if (body !== m.body) await chat.client.edit(m, body);
    return true;
  } catch (e) {
    chat.report(words.notChanged(errorText(e)));
    return false;
  }
}

/** The last message of one's own, once it is sent. */
function lastOwn(chat: Chat, room: string): Message | undefined {
  const rows = chat.store.timeline(room).rows.peek();
  const own = rows.findLast((e) => {
    const { message: m } = e.shown.peek();
    return m.user === chat.store.myId && !m.deleted;
  });
  return own?.shown.peek().state === "sent" ? own.shown.peek().message : undefined;
}
