// Edits a message in its own row.
//
// The edit is kept with the drafts, so this view may come and go. While the row is not drawn, or its message was
// deleted, the editor stands above the composer instead. It takes its caret and focus along.

import { askOf } from "@klatch/client";
import { SignalMap } from "@klatch/client/core";
import { useSignal } from "@preact/signals";
import { useEffect, useId, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { isChanged, type Edit } from "../../offline/drafts.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { Confirm, openDialog } from "../../ui/dialog.tsx";
import { activeElement } from "../../ui/focus.ts";
import { IconButton } from "../../ui/icon.tsx";
import { onTouch, replaceText, touch } from "../../ui/keyboard.ts";
import { addStyles } from "../../ui/styles.ts";
import { Suggestions } from "../../ui/suggestions.tsx";
import { chooseEmoji } from "../emoji/open-dialog.tsx";
import { Assistant } from "./assistant.ts";
import { composers } from "./composers.ts";
import css from "./editor.css?inline";
import { CodeHint, MentionHint } from "./hints.tsx";
import { lengthOf } from "./length.ts";
import { previewShown } from "./preview-shown.ts";
import { Preview } from "./preview.tsx";
import { TextField } from "./text-field.tsx";
import { FormatBar } from "./tools.tsx";

addStyles(css);

interface EditorProps {
  room: string;
  /** The key of the draft of the room or thread. */
  place: string;
}

/** The edits that are shown in their rows, by place and message. */
const inRow = new SignalMap<true>();
const rowKey = (place: string, id: string): string => `${place} ${id}`;
/** The selection of an editor that had the focus when it was removed, for the one that takes its place. */
let handover: { place: string; start: number; end: number } | undefined;

export function RowEditor({ room, place, id }: EditorProps & { id: string }) {
  const edit = useChat().drafts.edit(place);
  useLayoutEffect(() => {
    inRow.set(rowKey(place, id), true);
    return () => inRow.delete(rowKey(place, id));
  }, []);
  return edit?.id === id ? <Editor room={room} place={place} edit={edit} /> : null;
}

export function DockedEditor({ room, place }: EditorProps) {
  const { drafts } = useChat();
  const edit = drafts.edit(place);
  const orphan = drafts.orphans.get(place);
  return (
    <>
      {orphan && <Editor key="orphan" room={room} place={place} edit={orphan} docked orphaned />}
      {edit && !inRow.get(rowKey(place, edit.id)) && <Editor key={edit.id} room={room} place={place} edit={edit} docked />}
    </>
  );
}

function Editor({ room, place, edit, docked, orphaned }: EditorProps & { edit: Edit; docked?: boolean; orphaned?: boolean }) {
  const chat = useChat();
  const { drafts, store } = chat;
  const input = useRef<HTMLTextAreaElement>(null);
  const list = useId();
  const assistant = useMemo(() => new Assistant(chat, room, input), []);
  const saving = useSignal(false);
  const problem = useSignal(""); // on a phone, a toast would cover the buttons
  const refuse = (why: string): void => void (problem.value = why);
  const message = store.quoted(room, edit.id);
  const body = orphaned || message?.deleted ? undefined : message?.body;
  const current = (): Edit | null => [orphaned ? drafts.orphans.peek(place) : drafts.edit(place)].find((e) => e?.id === edit.id) ?? null;
  const set = (next: Edit | null): void => (!orphaned ? drafts.setEdit(place, next) : next ? drafts.orphans.set(place, next) : drafts.orphans.delete(place));
  useFocus(input, place, !orphaned);
  useEffect(() => void (orphaned || message || chat.lookup.quote(room, edit.id)), [!message]);

  // Another device has edited the message. Until something is typed here, this follows.
  const isBehind = body !== undefined && edit.base !== undefined && body !== edit.base && !saving.value;
  useLayoutEffect(() => void (isBehind && !isChanged(edit) && set({ id: edit.id, text: body, base: body })), [isBehind, body]);

  const close = (): void => {
    const field = input.current;
    const hadFocus = field?.form!.contains(activeElement());
    const next = (!touch.matches && composers.get(place)?.input.current) || field?.closest<HTMLElement>(".row");
    if (current()) set(null);
    if (hadFocus) next?.focus({ preventScroll: true });
  };
  const cancel = (): void => {
    input.current!.focus(); // the dialog returns it there
    if (edit.text === (body ?? edit.base)) close();
    else openDialog(<Confirm title={words.discardEditAsk} text={words.discardEditText} yes={words.discard} then={close} />);
  };
  const moveToDraft = (): void => {
    const composer = composers.get(place)!.input.current!;
    const end = composer.value.length;
    replaceText(composer, { from: end, to: end, by: (end > 0 ? "\n" : "") + edit.text });
    set(null);
  };
  const save = async (): Promise<void> => {
    if (!(await assistant.pasted())) return;
    assistant.finish();
    const text = current()?.text;
    if (text === undefined) return;
    const length = lengthOf(text, store.maxMessageBytes.peek());
    if (length && length.letters > length.most) return refuse(words.tooLong);
    if (!text.trim() && !message?.attachments?.length) return refuse(words.editor.empty);
    const changed = text.trim() !== body && (await chat.client.edit({ room, id: edit.id }, await assistant.members.resolve(text.trim(), body)));
    if (changed) composers.get(place)?.edited(message, changed);
    const now = current();
    if (changed && now && now.text !== text) set({ ...now, base: changed.body }); // typed meanwhile
    else close();
  };
  const submit = (): void => {
    if (orphaned) return moveToDraft();
    if (saving.peek()) return;
    saving.value = true;
    problem.value = "";
    assistant.completer.close();
    save()
      .catch((e: unknown) => refuse(words.notChanged(errorText(e)))) // the text stays, to try again
      .finally(() => (saving.value = false));
  };
  const write = (text: string): void => {
    problem.value = "";
    set({ ...edit, ...current(), text });
  };
  const press = (key: string): boolean => {
    if (key === "Escape") cancel();
    return key === "Escape";
  };
  const refuseFiles = (): void => refuse(words.editor.noFiles);
  const insert = (by: string): void => void (input.current && replaceText(input.current, { from: input.current.selectionStart, to: input.current.selectionEnd, by }));
  return (
    <form
      class={docked ? "editor docked" : "editor"}
      data-testid="edit"
      aria-busy={saving.value}
      onSubmit={(e) => {
        e.preventDefault();
        submit();
      }}
      // The list would take these for its rows, and a dropped file would go to the next message.
      onClick={(e) => e.stopPropagation()}
      onKeyDown={(e) => /^(Enter|ArrowUp|ArrowDown)$/.test(e.key) && e.stopPropagation()}
      onDrop={(e) => {
        if (!e.dataTransfer?.types.includes("Files")) return;
        e.preventDefault();
        e.stopPropagation();
        refuseFiles();
      }}
    >
      <div role="status">
        {docked && <p>{orphaned ? words.editor.deleted : words.editing}</p>}
        {isBehind && isChanged(edit) && (
          <p data-testid="edited-elsewhere">
            {words.editor.changed} <q dir="auto">{body}</q>
          </p>
        )}
      </div>
      {previewShown.value && <Preview room={room} text={edit.text} />}
      <div class="composer-line">
        <FormatBar assistant={assistant} />
        <TextField input={input} assistant={assistant} list={list} label={words.editing} testid="editor" text={edit.text} length={lengthOf(edit.text, store.maxMessageBytes.value)} write={write} submit={submit} press={press} takeFiles={refuseFiles} />
        {!onTouch.value && <IconButton name="smile" label={words.chooseEmoji} onClick={(e) => chooseEmoji(insert, e.currentTarget)} />}
      </div>
      <Suggestions id={list} completer={assistant.completer} take={assistant.take} />
      <CodeHint text={edit.text} />
      {message && askOf(message) && <p class="composer-hint" data-testid="ask-hint">{words.asks.editVoids}</p>}
      <div aria-live="polite">
        <MentionHint room={room} text={edit.text} before={edit.base} />
      </div>
      <p class="form-error" role="alert">{problem.value}</p>
      <div class="editor-buttons">
        <button type="button" onClick={cancel}>{words.cancel}</button>
        <button type="submit" class="primary">{orphaned ? words.editor.keep : words.save}</button>
      </div>
    </form>
  );
}

/** Gives the field the focus when the user asks for the edit, or had it in the editor that this one replaces. */
function useFocus(input: { readonly current: HTMLTextAreaElement | null }, place: string, isEdit: boolean): void {
  const { drafts } = useChat();
  const asked = isEdit && drafts.askedToEdit.value === place;
  useLayoutEffect(() => {
    const field = input.current!;
    field.setSelectionRange(field.value.length, field.value.length);
    // The other editor may be removed later in the same rendering.
    queueMicrotask(() => {
      if (handover?.place !== place || !field.isConnected) return;
      field.focus({ preventScroll: true });
      field.setSelectionRange(handover.start, handover.end);
    });
    // A phone's keyboard takes half of the list.
    const list = field.closest(".log");
    const resized = new ResizeObserver(() => activeElement() === field && field.form!.scrollIntoView({ block: "nearest" }));
    if (list && touch.matches) resized.observe(list);
    return () => {
      resized.disconnect();
      if (activeElement() !== field) return;
      const mine = (handover = { place, start: field.selectionStart, end: field.selectionEnd });
      setTimeout(() => handover === mine && (handover = undefined));
    };
  }, []);
  useLayoutEffect(() => {
    if (!asked) return;
    queueMicrotask(() => {
      const field = input.current;
      if (!field) return; // the row has taken over
      drafts.askedToEdit.value = "";
      field.focus({ preventScroll: true });
      field.form!.scrollIntoView({ block: "nearest" });
    });
  }, [asked]);
}
