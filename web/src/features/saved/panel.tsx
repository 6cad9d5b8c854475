// The list of the user's saved messages: a chunk of its own.

import type { Message, SavedList } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { summary } from "../../markdown/summary.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { personalOf } from "../../state/personal.ts";
import { roomName } from "../../state/room-text.ts";
import { messageHref } from "../../state/route.ts";
import { pastTime } from "../../text/brief-time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { IconButton } from "../../ui/lazy-icon.tsx";
import { focusPanel, goFromPanel, SidePanel } from "../../ui/side-panel.tsx";
import { saveAction } from "./actions.ts";

export function SavedMessages({ chat }: { chat: Chat }) {
  const { saved } = personalOf(chat);
  const items = useSignal<Message[] | null>(null);
  const error = useSignal("");
  const changes = useSignal(0);
  useEffect(
    () =>
      chat.client.on("event", (n) => {
        const edited = (n.type === "message_edited" || n.type === "message_deleted") && saved.peek().includes(n.id);
        const gone = (m: Message): boolean => (n.type === "message_deleted" ? m.id === n.id : n.type === "messages_expired" ? m.room === n.room && m.id < n.before : n.type === "room_deleted" && m.room === n.room);
        if (items.peek()?.some(gone)) items.value = items.peek()!.filter((m) => !gone(m));
        if (edited || n.type === "messages_expired" || n.type === "room_deleted" || (n.type === "member_left" && n.user === chat.store.myId)) changes.value++;
      }),
    [],
  );
  useEffect(() => {
    let current = true;
    loadAll().then(
      (all) => {
        if (!current) return;
        chat.lookup.authorsOf({ items: all });
        items.value = all;
        error.value = "";
      },
      (e: unknown) => (error.value = sentence(errorText(e))),
    );
    return () => void (current = false);
  }, [saved.value, changes.value]);
  return (
    <SidePanel title={words.savedMessages}>
      <div role="status">{error.value || (items.value ? items.value.length === 0 && words.noSaved : words.loading)}</div>
      <ul class="pins" data-testid="saved">{items.value?.map((m) => <Entry key={m.id} chat={chat} message={m} />)}</ul>
    </SidePanel>
  );
}

async function loadAll(after = ""): Promise<Message[]> {
  const { items, next } = await api.request<SavedList>("GET", `/me/saved?limit=200${after && `&after=${after}`}`);
  return next ? [...items, ...(await loadAll(next))] : items;
}

function Entry({ chat, message: m }: { chat: Chat; message: Message }) {
  const room = chat.store.rooms.get(m.room);
  const action = saveAction(chat, m);
  const remove = (): void => {
    action.run();
    focusPanel();
  };
  return (
    <li>
      <button type="button" class="pin" onClick={() => goFromPanel(messageHref(m))}>
        <Avatar id={m.user} name={chat.names.nameOf(m.user)} picture={chat.store.people.users.get(m.user)?.avatar} />
        <span>
          <span class="meta">
            <strong><bdi>{chat.names.titleOf(m.user)}</bdi></strong>
            <time dateTime={m.at}>{pastTime(m.at)}</time>
          </span>
          <span class="text" dir="auto">{chat.hides(m) ? words.blockedMessage : chat.withNames(summary(m), m)}</span>
          {room && !room.direct && <bdi class="handle">#{roomName(room)}</bdi>}
        </span>
      </button>
      <IconButton name="close" label={action.label} onClick={remove} />
    </li>
  );
}
