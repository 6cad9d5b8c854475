import type { Message, SavedList } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { personalOf } from "../../state/personal.ts";

/** Returns the user's saved messages, last saved first, and keeps them current. */
export function useSaved(chat: Chat): { messages: Message[] | undefined; error: string } {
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
        if (edited || (n.type === "ready" && error.peek()) || n.type === "messages_expired" || n.type === "room_deleted" || (n.type === "member_left" && n.user === chat.store.myId)) changes.value++;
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
  return { messages: items.value?.filter((m) => saved.value.includes(m.id)), error: error.value };
}

async function loadAll(after = ""): Promise<Message[]> {
  const { items, next } = await api.request<SavedList>("GET", `/me/saved?limit=200${after && `&after=${after}`}`);
  return next ? [...items, ...(await loadAll(next))] : items;
}
