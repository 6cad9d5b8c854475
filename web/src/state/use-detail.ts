import { useLayoutEffect, useMemo } from "preact/hooks";
import { useChat } from "./context.ts";
import { MessageDetails, type Detail, type MessageRef } from "./message-details.ts";

const freshFor = 5000;

/** Returns what the route of a message with this suffix responds, and keeps it current. */
export function useDetail<T>(m: MessageRef, suffix: string): Detail<T> {
  const { client, store } = useChat();
  const detail = useMemo(() => client.core.part(MessageDetails).get(m, suffix), [m.room, m.id, suffix]);
  useLayoutEffect(() => {
    detail.views++;
    const unwatched = !store.rooms.get(m.room)?.role && performance.now() - detail.setAt > freshFor; // only members receive notices
    if (m.id && (detail.stale || unwatched)) detail.outdate();
    return () => void detail.views--;
  }, [detail]);
  return detail as Detail<T>;
}
