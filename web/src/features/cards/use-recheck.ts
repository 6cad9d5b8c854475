// The server sends events to members only, so a quotation from any other room has to ask whether it has changed.

import type { Message } from "@klatch/client";
import { useEffect } from "preact/hooks";
import { useChat } from "../../state/context.ts";
import { MessageDetails } from "../../state/message-details.ts";
import { rarely } from "../../state/missed.ts";

const interval = 4000;
const readersPerTick = 320;

/** They share a timer, so their requests share a frame. */
const checks = new Set<() => void>();
let timer: ReturnType<typeof setInterval> | undefined;

/** Keeps a message current that a room quotes. A crowd asks less often. */
export function useRecheck(quoted: Message | undefined, shownIn: string): void {
  const { client, store } = useChat();
  useEffect(() => {
    if (!quoted) return;
    let ticks = Math.floor(Math.random() * 1e6);
    const check = (): void => {
      if (store.rooms.peek(quoted.room)?.role || store.hidden.peek() || store.connection.peek() !== "online") return;
      if (ticks++ % Math.ceil((store.rooms.peek(shownIn)?.members || 1) / readersPerTick) === 0) client.core.part(MessageDetails).reload(quoted.id);
    };
    if (checks.add(check).size === 1) timer = setInterval(() => checks.forEach((run) => run()), interval);
    // Its author may share no room with the reader.
    const readAuthor = (): unknown => client.core.api.messages(quoted.room, { around: quoted.id, limit: 1 }).then((page) => store.myId && store.people.received(page.users ?? []), () => undefined);
    const authorTimer = setInterval(() => store.hidden.peek() || readAuthor(), rarely());
    return () => {
      clearInterval(authorTimer);
      checks.delete(check);
      if (checks.size === 0) clearInterval(timer);
    };
  }, [quoted?.id]);
}
