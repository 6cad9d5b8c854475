// The server sends events to members only, so a quotation from any other room has to ask whether it has changed.

import { useEffect } from "preact/hooks";
import { useChat } from "../../state/context.ts";
import { MessageDetails, type MessageRef } from "../../state/message-details.ts";

const interval = 5000;
const readersPerTick = 400;

/** They share a timer, so their requests share a frame. */
const checks = new Set<() => void>();
let timer: ReturnType<typeof setInterval> | undefined;

/** Keeps a message current that a room quotes. A crowd asks less often. */
export function useRecheck(quoted: MessageRef | undefined, shownIn: string): void {
  const { client, store } = useChat();
  useEffect(() => {
    if (!quoted) return;
    let ticks = Math.floor(Math.random() * 1e6);
    const check = (): void => {
      if (store.rooms.peek(quoted.room)?.role || store.hidden.peek() || store.connection.peek() !== "online") return;
      if (ticks++ % Math.ceil((store.rooms.peek(shownIn)?.members || 1) / readersPerTick) === 0) client.core.part(MessageDetails).reload(quoted.id);
    };
    if (checks.add(check).size === 1) timer = setInterval(() => checks.forEach((run) => run()), interval);
    return () => {
      checks.delete(check);
      if (checks.size === 0) clearInterval(timer);
    };
  }, [quoted?.id]);
}
