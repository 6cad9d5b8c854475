import type { Notice, RoomRetention } from "@klatch/client";
import { SignalMap, type ClientCore, type Part } from "@klatch/client/core";
import { signal } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import type { Chat } from "../../state/chat.ts";

export class Retentions implements Part {
  readonly byRoom = new SignalMap<RoomRetention>();
  readonly changes = signal(0);
  private readonly requests = new Map<string, Promise<unknown>>(); // by room, until it is outdated

  constructor(private readonly core: ClientCore) {}

  load(room: string): void {
    const { api, store } = this.core;
    if (this.requests.has(room) && store.watching && store.rooms.peek(room)?.role) return;
    const request: Promise<unknown> = api.request<RoomRetention>("GET", `/rooms/${room}/retention`).then(
      (retention) => this.requests.get(room) === request && this.byRoom.set(room, retention),
      () => this.requests.delete(room), // the next connection asks again
    );
    this.requests.set(room, request);
  }

  /** The server's flags may have changed with a new connection. */
  apply(n: Notice): void {
    if (n.type === "member_joined" && n.user === this.core.store.myId) this.requests.delete(n.room);
    if (n.type !== "reset" && n.type !== "ready" && n.type !== "retention_changed") return;
    if (n.type === "retention_changed" && n.room) this.requests.delete(n.room);
    else this.requests.clear();
    this.changes.value++;
  }

  clear(): void {
    this.requests.clear();
    this.byRoom.clear();
  }
}

/** Returns a room's retention, and keeps it current. It is undefined until the server has responded. */
export function useRetention({ client, store }: Chat, room: string): RoomRetention | undefined {
  const all = client.core.part(Retentions);
  const online = store.connection.value === "online";
  useLayoutEffect(() => void (online && all.load(room)), [room, online, all.changes.value]);
  return all.byRoom.get(room);
}
