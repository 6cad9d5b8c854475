// Uploads the files of a message while it is written, and shows how far they are.

import { FileTooLargeError, ServerError, type Attachment } from "@klatch/client";
import type { BaseClient } from "@klatch/client/core";
import { computed, signal, useSignal, type Signal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { locale } from "../../i18n/words.ts";
import { api } from "../../state/api.ts";
import { errorText, reasonText, sentence } from "../../state/error-text.ts";
import { fileSize } from "../../text/filesize.ts";
import { isolated } from "../../text/isolate.ts";
import { Icon, IconButton } from "../../ui/icon.tsx";
import { lazy } from "../../ui/lazy.tsx";
import { addStyles } from "../../ui/styles.ts";
import { toast } from "../../ui/toast.tsx";
import { recordings, type Voice } from "../audio/voice.ts";
import { isWebImage } from "./display.ts";
import css from "./uploads.css?inline";

addStyles(css);

const DraftAudio = lazy(async () => (await import("../audio/audio-file.tsx")).DraftAudio);

const mostFiles = 20; // the server's limit for a message
const atOnce = 2; // browsers open six connections to a server, and messages need some

type State = "waiting" | "sending" | "done" | "failed";

interface Item {
  readonly file: File;
  readonly url: string;
  readonly state: Signal<State>;
  readonly sent: Signal<number>; // a part of 1
  /** Whether the file may say where it was taken, and the user has not agreed to send it. */
  readonly located: Signal<boolean>;
  readonly cancel: AbortController;
  id: string; // once it is uploaded
  reason: string; // why it has failed
  description: string;
  width: number;
  height: number;
}

/** A draft as it was when the user pressed Send. */
export interface Submitted {
  readonly text: string;
  /** The text with usernames in the place of display names. */
  readonly body?: string;
  /** The id of the message that it replies to, or "". */
  readonly to: string;
  /** Whether a reply in a thread also goes to the room. */
  readonly inRoom: boolean;
  /** One entry for each file, if any is a recording. */
  readonly voice?: (Voice | null)[];
}

type Post = (message: Submitted, attachments?: Attachment[]) => void;

/** The files of one message that is being written. */
export class Uploads {
  readonly items = signal<readonly Item[]>([]);
  /** The message that is sent as soon as all files are there. */
  readonly waiting = signal<Submitted | null>(null);
  readonly ready = computed(() => this.items.value.every((i) => i.state.value === "done"));
  /** The files that hold the message back until the user removes them or agrees to send them. */
  readonly located = computed(() => this.items.value.filter((i) => i.located.value));
  /** Called when the user tries to send such files. The composer that shows them sets it. */
  remind = (): void => undefined;

  /** Posts the message. It is that of the latest composer, and works after the user has left the room. */
  post: Post = () => undefined;
  /** Whether a composer shows the files, and so their failures. */
  shown = false;

  constructor(private readonly client: BaseClient) {
    // A recording exists nowhere else, so the browser asks before it leaves the page.
    const ask = (e: Event): void => e.preventDefault();
    this.items.subscribe((items) => {
      if (items.some((i) => recordings.has(i.file))) window.addEventListener("beforeunload", ask, { signal: client.core.closed });
      else globalThis.removeEventListener?.("beforeunload", ask);
    });
  }

  add(files: readonly File[], report: (text: string) => void): void {
    const had = this.items.peek();
    if (had.length + files.length > mostFiles) report(words.tooManyFiles(mostFiles));
    this.items.value = [...had, ...files.slice(0, mostFiles - had.length).map(newItem)];
    this.advance();
  }

  remove(item: Item): void {
    if (item.state.peek() === "failed") this.waiting.value = null; // the user has not asked to send it without the file
    this.items.value = this.items.peek().filter((i) => i !== item);
    item.cancel.abort();
    if (item.id) api.discardUpload(item.id).catch(() => undefined); // otherwise it expires
    URL.revokeObjectURL(item.url);
    this.advance();
  }

  retry(item: Item): void {
    item.state.value = "waiting";
    this.advance();
  }

  /** Posts a message as soon as its files are there, unless one has failed or needs consent. It replaces a waiting one. */
  submit(message: Submitted): void {
    const held = this.located.peek().length > 0;
    if (held) this.remind();
    this.waiting.value = held || this.hasFailed() ? null : message;
    this.advance();
  }

  hasFailed(): boolean {
    return this.items.peek().some((i) => i.state.peek() === "failed");
  }

  private advance(): void {
    const busy = this.items.peek().filter((i) => i.state.peek() === "sending").length;
    const next = this.items.peek().filter((i) => i.state.peek() === "waiting");
    for (const item of next.slice(0, atOnce - busy)) this.send(item);
    const message = this.waiting.peek();
    if (!message || !this.ready.peek()) return;
    const attachments = this.items.peek().map(attachmentOf);
    const voice = this.items.peek().map((i) => recordings.get(i.file) ?? null);
    this.waiting.value = null;
    this.items.value = [];
    if (attachments.length > 0 || message.text.trim()) this.post(voice.some(Boolean) ? { ...message, voice } : message, attachments);
  }

  private send(item: Item): void {
    const end = (state: State): void => {
      item.state.value = state;
      this.advance();
    };
    const { closed } = this.client.core;
    item.state.value = "sending";
    const onProgress = (sent: number, all: number): void => void (item.sent.value = sent / all);
    this.client.upload(item.file, { onProgress, signal: item.cancel.signal }).then(
      ({ id, metadata_kept }) => {
        item.id = id;
        if (metadata_kept && !item.cancel.signal.aborted) {
          item.located.value = true;
          if (this.waiting.peek() && !this.shown) toast(words.notSent(locationWarning([item])));
          this.waiting.value = null; // the user pressed Send before the warning; the text is still the draft
        }
        end("done");
      },
      (e: unknown) => {
        item.reason = refusal(e);
        if (closed.aborted) this.waiting.value = null; // signed out: the next user must not send it
        if (this.waiting.peek() && !this.shown && !item.cancel.signal.aborted) toast(words.notSent(item.reason));
        end("failed");
      },
    );
  }
}

function newItem(file: File): Item {
  const url = URL.createObjectURL(file);
  return { file, url, state: signal<State>("waiting"), sent: signal(0), located: signal(false), cancel: new AbortController(), id: "", reason: "", description: "", width: 0, height: 0 };
}

/** The address of an attachment lasts as long as the page. */
function attachmentOf({ file: { name, type, size }, id, description, width, height, url }: Item): Attachment {
  return { id, name, type, size, url, description, ...(width ? { width, height } : {}) };
}

/** Why the server takes no file: it says so before the file is sent. */
function refusal(e: unknown): string {
  if (e instanceof FileTooLargeError) return words.fileTooLarge(fileSize(e.maxBytes));
  if (!(e instanceof ServerError)) return words.notUploaded;
  return sentence(e.code === "too_large" ? reasonText(e.message) : errorText(e));
}

function locationWarning(items: readonly Item[]): string {
  return words.mayHaveLocation(new Intl.ListFormat(locale).format(items.map((i) => isolated(i.file.name))), items.length);
}

const all = new Map<string, Uploads>();

/** The files at a place where somebody writes: they are still there when somebody comes back to it. */
export function uploadsAt(client: BaseClient, place: string): Uploads {
  const had = all.get(place) ?? new Uploads(client);
  // The next user of a widget may have added files before it knew of them.
  if (import.meta.env.WIDGET && !all.has(place)) client.core.closed.addEventListener("abort", () => all.delete(place));
  all.set(place, had);
  return had;
}

interface UploadListProps {
  uploads: Uploads;
  post: Post;
  text: string; // of the draft
  alsoInRoom: Signal<boolean> | undefined;
}

export function UploadList({ uploads, post, text, alsoInRoom }: UploadListProps) {
  useLayoutEffect(() => {
    if (alsoInRoom && uploads.waiting.peek()?.inRoom) alsoInRoom.value = true; // the thread was opened again
  }, [uploads]);
  useLayoutEffect(() => {
    // The user writes on after a failure, so "Try again" must not post the earlier text.
    if (uploads.hasFailed() && uploads.waiting.peek()?.text !== text) uploads.waiting.value = null;
  }, [text]);
  useLayoutEffect(() => {
    uploads.post = post;
    uploads.shown = true;
    return () => void (uploads.shown = false);
  });
  const items = uploads.items.value;
  return (
    <>
      {items.length > 0 && (
        <ul class="uploads" aria-label={words.files} data-testid="uploads">
          {items.map((i) => (
            <UploadItem key={i.url} item={i} uploads={uploads} />
          ))}
        </ul>
      )}
      {uploads.located.value.length > 0 && <LocationWarning uploads={uploads} />}
      <p class="hint" role="status">
        {uploads.waiting.value && words.sentLater}
      </p>
    </>
  );
}

/** Only its own button sends the files: Enter may be pressed twice, or just as the warning appears. */
function LocationWarning({ uploads }: { uploads: Uploads }) {
  const ref = useRef<HTMLDivElement>(null);
  const items = uploads.located.value;
  useLayoutEffect(() => void (uploads.remind = () => ref.current?.focus()), [uploads]);
  const decide = (send: boolean): void => {
    const form = ref.current!.closest("form")!;
    form.querySelector("textarea")?.focus();
    for (const i of items) {
      if (send) i.located.value = false;
      else uploads.remove(i);
    }
    if (send) form.requestSubmit();
  };
  return (
    <div ref={ref} class="located" tabIndex={-1} role="group" aria-label={locationWarning(items)} data-testid="located">
      <p role="alert">{locationWarning(items)}</p>
      <button type="button" onClick={() => decide(false)}>
        {words.removeLocated(items.length)}
      </button>
      <button type="button" onClick={() => decide(true)}>
        {words.sendAnyway}
      </button>
    </div>
  );
}

function UploadItem({ item: i, uploads }: { item: Item; uploads: Uploads }) {
  const { type, size } = i.file;
  const voice = recordings.get(i.file);
  const name = voice ? words.voiceMessage : i.file.name;
  const state = i.state.value;
  const isSeen = /^(image|video|audio)\//.test(type);
  const undecodable = useSignal(false);
  return (
    <li data-state={state} data-located={i.located.value || undefined}>
      {isWebImage(type) && !undecodable.value ? (
        <img
          src={i.url}
          alt=""
          onError={() => (undecodable.value = true)}
          onLoad={(e) => {
            i.width = e.currentTarget.naturalWidth;
            i.height = e.currentTarget.naturalHeight;
          }}
        />
      ) : (
        <Icon name="file" />
      )}
      <div>
        <bdi>{name}</bdi>
        {!voice && <span class="soft">{fileSize(size)}</span>}
        {state === "failed" ? <span class="field-error" role="alert">{i.reason}</span> : state !== "done" && <progress value={i.sent.value} aria-label={words.uploading(isolated(name))} />}
        {type.startsWith("audio/") && <DraftAudio track={{ url: i.url, size, title: name }} voice={voice} />}
        {isSeen && state !== "failed" && (
          <input placeholder={words.describe} aria-label={words.describeFile(isolated(name))} maxLength={1000} dir="auto" onInput={(e) => (i.description = e.currentTarget.value.trim())} />
        )}
        {state === "failed" && (
          <button type="button" onClick={() => uploads.retry(i)}>
            {words.tryAgain}
          </button>
        )}
      </div>
      <IconButton name="close" label={words.removeFile(isolated(name))} onClick={() => uploads.remove(i)} />
    </li>
  );
}
