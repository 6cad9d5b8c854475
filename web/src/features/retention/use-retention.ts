import type { RoomRetention } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import type { Chat } from "../../state/chat.ts";

/** Returns a room's retention, and keeps it current. It is undefined until the server has responded. */
export function useRetention({ client, store }: Chat, room: string): RoomRetention | undefined {
  const known = useSignal<{ room: string; retention: RoomRetention } | null>(null);
  const changes = useSignal(0);
  const online = store.connection.value === "online";
  useEffect(() => client.on("event", (n) => void ((n.type === "reset" || (n.type === "retention_changed" && (n.room ?? room) === room)) && changes.value++)), [room]);
  useEffect(() => {
    if (!online) return;
    let current = true;
    client.api.request<RoomRetention>("GET", `/rooms/${room}/retention`).then(
      (retention) => current && (known.value = { room, retention }),
      () => undefined, // a node of an earlier version has no retention; after other errors the next connection asks again
    );
    return () => void (current = false);
  }, [room, online, changes.value]);
  return known.value?.room === room ? known.value.retention : undefined;
}
