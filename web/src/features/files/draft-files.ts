// The files of a draft. Their list is part of the draft, so it is stored and shared with other tabs like its text. The outbox
// has their content, and uploads them while the user writes. Send only moves the list into the message.

import type { Draft } from "@klatch/client";
import { OutboxFiles, type UnsentFile } from "@klatch/client/core";
import { effect } from "@preact/signals";
import { words } from "../../i18n/dialog-words.ts";
import type { BaseChat } from "../../state/base-chat.ts";
import { mayUpload } from "../../state/rights.ts";
import { recordings, type Voice } from "../audio/voice.ts";

const mostFiles = 20; // the server's limit for a message

export interface DraftFile extends UnsentFile {
  /** Set for a recording. */
  voice?: Voice | undefined;
}

/** What the files add to a message. `voice` has one entry for each, if any is a recording. */
export interface TakenFiles extends Pick<Draft, "attachments"> {
  voice: (Voice | null)[] | undefined;
}

const guarded = new WeakSet<OutboxFiles>();

export class DraftFiles {
  private readonly files: OutboxFiles;

  constructor(
    private readonly chat: BaseChat,
    private readonly place: string,
  ) {
    this.files = chat.client.core.part(OutboxFiles);
    if (!guarded.has(this.files)) askBeforeLoss(this.files);
  }

  /** The running effect follows it. */
  get all(): DraftFile[] {
    return JSON.parse(this.chat.drafts.files(this.place) || "[]") as DraftFile[];
  }

  /** The files that may say where they were taken. They hold the message back until the user removes them or agrees. */
  get located(): DraftFile[] {
    return this.all.filter((f) => this.transferOf(f).state.value.result?.metadata_kept && !f.local.keepMetadata);
  }

  get hasFailed(): boolean {
    return this.all.some((f) => this.transferOf(f).state.value.status === "failed");
  }

  transferOf(file: DraftFile): ReturnType<OutboxFiles["transferOf"]> {
    return this.files.transferOf(file);
  }

  add(chosen: readonly File[]): void {
    if (!mayUpload()) return this.chat.report(words.noUploads);
    const had = this.all;
    if (had.length + chosen.length > mostFiles) this.chat.report(words.tooManyFiles(mostFiles));
    const added = chosen.slice(0, mostFiles - had.length).map((file) => ({ ...this.files.attach(file), voice: recordings.get(file) }));
    this.set([...had, ...added]);
    for (const file of added) {
      this.upload(file);
      this.follow(file.local.key);
    }
  }

  upload(file: DraftFile): void {
    this.files.uploadEarly(file, this.place);
  }

  change({ local: { key } }: DraftFile, change: Partial<Omit<DraftFile, "local">> & { local?: Partial<DraftFile["local"]> }): void {
    this.set(this.all.map((f) => (f.local.key === key ? { ...f, ...change, local: { ...f.local, ...change.local } } : f)));
  }

  remove(file: DraftFile): void {
    this.files.remove(file);
    this.set(this.all.filter((f) => f.local.key !== file.local.key));
  }

  removeAll(): void {
    for (const file of this.all) this.remove(file);
  }

  /** Returns the files for `send`. Empty the draft after that call. */
  forMessage(): TakenFiles {
    const { all } = this;
    const attachments = all.map((f) => ({ ...f, description: f.description?.trim() ?? "", voice: undefined }));
    return { attachments, voice: all.some((f) => f.voice) ? all.map((f) => f.voice ?? null) : undefined };
  }

  private set(files: DraftFile[]): void {
    this.chat.drafts.setFiles(this.place, files.length > 0 ? JSON.stringify(files) : "");
  }

  /** Notes the id of a file's upload in the draft, so that a later start continues it. Ends when the file leaves the draft. */
  private follow(key: string): void {
    const stop = effect(() => {
      const file = this.all.find((f) => f.local.key === key);
      if (!file) {
        stop();
        return this.files.forget(key);
      }
      const { upload } = this.transferOf(file).state.value;
      if (upload && upload !== file.local.upload) this.change(file, { local: { upload } });
    });
  }
}

/** Makes the browser ask before it leaves the page, while a file is not stored. */
function askBeforeLoss(files: OutboxFiles): void {
  const ask = (e: Event): void => e.preventDefault();
  guarded.add(files);
  files.unsaved.subscribe((unsaved) => (unsaved ? addEventListener("beforeunload", ask) : removeEventListener("beforeunload", ask)));
}
