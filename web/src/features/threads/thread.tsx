// A message and the replies to it, with a field to write another: a chunk of its own.

import { newEntry, type Entry } from "@klatch/client/core";
import { useComputed, useSignal, useSignalEffect } from "@preact/signals";
import { useEffect, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { IconButton } from "../../ui/icon.tsx";
import { Composer, type Mode } from "../composer/composer.tsx";
import { activateRow } from "../timeline/activate-row.ts";
import { mark } from "../timeline/message-list-controller.ts";
import { MessageRow } from "../timeline/message-row.tsx";
import { Selection } from "../timeline/selection.ts";
import { opened, type Opened } from "./open-thread.ts";

const mostPages = 5;

export function Thread({ room, id, reply, act }: Opened) {
  const chat = useChat();
  const { store } = chat;
  const selection = useMemo(() => new Selection(), []);
  const list = useRef<HTMLDivElement>(null);
  const mode = useSignal<Mode>({ kind: "post" });
  const insertion = useSignal("");
  const alsoInRoom = useSignal(false);
  const loaded = useSignal<readonly string[]>([]);
  useEffect(() => {
    load(chat, room, id).then(
      (ids) => (loaded.value = ids),
      (e: unknown) => chat.report(errorText(e)),
    );
  }, [room, id]);
  const entries = useComputed(() => [id, ...repliesOf(chat, room, id, loaded.value)].flatMap((m) => entryOf(chat, room, m) ?? []).concat(unsentOf(chat, room, id)));
  const last = useComputed(() => entries.value.at(-1)?.key);
  useSignalEffect(() => {
    const seen = entries.value.findLast((e) => e.shown.peek().state === "sent")?.order;
    if (seen) chat.roomPreferences.readThread(room, id, seen);
  });
  useLayoutEffect(() => {
    if (list.current) list.current.scrollTop = list.current.scrollHeight;
  }, [last.value]);
  const isHere = reply !== "" && entries.value.some((e) => e.order === reply);
  useLayoutEffect(() => {
    const row = isHere && list.current?.querySelector(`[data-id="${CSS.escape(reply)}"]`);
    if (!row) return;
    row.scrollIntoView({ block: "center" });
    mark(row);
  }, [isHere, reply]);
  const close = (): void => void (opened.value = null);
  const point = (e: Event): void => activateRow(e, selection, chat, room);
  return (
    <aside class="members thread" aria-label={words.thread} data-testid="thread" onKeyDown={(e) => e.key === "Escape" && close()}>
      <header>
        <h2>{words.thread}</h2>
        <IconButton name="close" label={words.closeThread} onClick={close} />
      </header>
      <div
        class="thread-rows"
        ref={list}
        tabIndex={0}
        onMouseOver={point}
        onMouseMove={(e) => selection.moved(e)}
        onFocusIn={point}
        onClick={point}
        onKeyDown={(e) => e.key === "Enter" && point(e)}
      >
        {entries.value.map((e) => (
          <MessageRow key={e.key} entry={e} head day={false} fresh={false} act={act} selection={selection} />
        ))}
      </div>
      {!store.rooms.get(room)?.archived && (
        <>
          <Composer id={room} thread={id} title={words.thread} mode={mode} insertion={insertion} alsoInRoom={alsoInRoom} posted={() => (alsoInRoom.value = false)} />
          <label class="also">
            <input type="checkbox" name="also" checked={alsoInRoom.value} onChange={(e) => (alsoInRoom.value = e.currentTarget.checked)} />
            {words.alsoInRoom}
          </label>
        </>
      )}
    </aside>
  );
}

/** Brings the replies that are not here, and returns the IDs of all, oldest first. */
async function load(chat: Chat, room: string, id: string): Promise<string[]> {
  chat.lookup.quote(room, id);
  const ids: string[] = [];
  for (let after = id, pages = 0; pages < mostPages; pages++) {
    const { items, next } = await api.replies(room, id, { limit: 200, after });
    for (const m of items) {
      void chat.lookup.user(m.user);
      chat.store.setQuote(m);
      ids.push(m.id);
    }
    if (next === null) break;
    after = ids.at(-1) ?? next;
  }
  return ids;
}

function repliesOf({ store }: Chat, room: string, id: string, loaded: readonly string[]): string[] {
  const live = store.timeline(room).byId(id)?.shown.value.replies ?? [];
  return [...new Set([...loaded, ...live])].sort();
}

/** A message as the room's list has it, or else as it was loaded for this thread. */
function entryOf({ store }: Chat, room: string, id: string): Entry | undefined {
  const entry = store.timeline(room).byId(id);
  const message = entry ? undefined : store.quotes.get(id);
  return entry ?? (message && newEntry(id, id, { message, state: "sent" }));
}

/** Own replies that are on their way. */
function unsentOf({ store }: Chat, room: string, id: string): Entry[] {
  return store.timeline(room).unsent.filter((e) => e.shown.value.message.reply_to === id);
}
