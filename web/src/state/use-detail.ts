import { useLayoutEffect, useMemo } from "preact/hooks";
import { useChat } from "./context.ts";
import { MessageDetails, type Detail, type MessageRef } from "./message-details.ts";

/** Returns what the route of a message with this suffix responds, and keeps it current. */
export function useDetail<T>(m: MessageRef, suffix: string): Detail<T> {
  const { client, store } = useChat();
  const detail = useMemo(() => client.core.part(MessageDetails).get(m, suffix), [m.room, m.id, suffix]);
  useLayoutEffect(() => {
    detail.views++;
    if (m.id && (detail.stale || !store.rooms.get(m.room)?.role)) detail.outdate(); // only members receive notices
    return () => void detail.views--;
  }, [detail]);
  return detail as Detail<T>;
}
