// Edits, deletions and reactions that arrived before their message.

import type { Message, Thread } from "../protocol/types.ts";
import { react } from "./reactions.ts";

export interface Edit {
  body: string;
  edited_at: string;
  mentions: string[];
  everyone: boolean;
  mention_count?: number;
  /** Set if this edit ends a stream. */
  stream?: Message["stream"];
}

interface Updates {
  edit?: Edit;
  data?: { value: unknown };
  thread?: { value: Thread | undefined };
  reactions?: Map<string, { count: number; me: boolean | null }>;
  end?: "deleted" | "removed";
}

const maxMessages = 500; // messages; beyond this, the oldest updates are dropped

export class EarlyUpdates {
  private readonly updates = new Map<string, Updates>();

  edited(id: string, edit: Edit): void {
    this.of(id).edit = edit;
  }

  dataChanged(id: string, value: unknown): void {
    this.of(id).data = { value };
  }

  threadUpdated(id: string, value: Thread | undefined): void {
    this.of(id).thread = { value };
  }

  reacted(id: string, emoji: string, count: number, me: boolean | null): void {
    const t = this.of(id);
    t.reactions ??= new Map();
    t.reactions.set(emoji, { count, me: me ?? t.reactions.get(emoji)?.me ?? null });
  }

  deleted(id: string): void {
    this.of(id).end ??= "deleted";
  }

  removed(id: string): void {
    this.of(id).end = "removed";
  }

  clear(): void {
    this.updates.clear();
  }

  /** Returns a message with its updates applied, or null if it was removed. */
  take(m: Message): Message | null {
    const t = this.updates.get(m.id);
    if (!t) return m;
    if (t.end === "removed") return null; // the mark stays, because the message may arrive again
    this.updates.delete(m.id);
    if (t.thread) m = withThread(m, t.thread.value);
    if (t.end === "deleted") return deleted(m);
    let now = t.edit ? edited(m, t.edit) : m;
    if (t.data) now = withData(now, t.data.value);
    for (const [emoji, r] of t.reactions ?? []) now = react(now, emoji, r.count, r.me);
    return now;
  }

  private of(id: string): Updates {
    const t = this.updates.get(id) ?? {};
    this.updates.delete(id); // moves it to the end
    this.updates.set(id, t);
    if (this.updates.size > maxMessages) this.updates.delete(this.updates.keys().next().value!);
    return t;
  }
}

/** Returns a message after an edit. A newer edit wins. */
export function edited(m: Message, edit: Edit): Message {
  if (m.deleted || (m.edited_at && m.edited_at > edit.edited_at)) return m;
  const { stream: _before, mention_count: _count, ...rest } = m;
  const { stream, ...content } = edit;
  return { ...rest, ...content, ...(stream ? { stream } : {}) };
}

/** Returns the edit that an event or a message contains. */
export function editOf({ body, edited_at = "", mentions = [], everyone = false, stream, mention_count }: Pick<Message, keyof Edit>): Edit {
  return { body, edited_at, mentions, everyone, stream, ...(mention_count ? { mention_count } : {}) };
}

/** Returns a message with other data; undefined removes it. */
export function withData(m: Message, data: unknown): Message {
  if (m.deleted || m.data === data) return m;
  const { data: _before, ...rest } = m;
  return data === undefined ? rest : { ...m, data };
}

/** Returns a message with another summary of its thread; undefined removes it. A deleted message keeps its thread. */
export function withThread(m: Message, thread: Thread | undefined): Message {
  const { thread: before, ...rest } = m;
  return before === thread ? m : thread ? { ...m, thread } : rest;
}

export function deleted(m: Message): Message {
  const { reactions: _reactions, attachments: _attachments, stream: _stream, data: _data, ...rest } = m;
  return { ...rest, body: "", deleted: true };
}
