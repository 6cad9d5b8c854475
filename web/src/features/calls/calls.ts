// The calls in the user's rooms. The server sends their states unasked, and again after each `ready`.
//
// A call that has ended during an outage gets no frame. Forgetting all at `ready` would make the others flicker and
// ring anew, so they stay until the new connection has had time to confirm them.

import type { Notice, ServerCallChanged } from "@klatch/client";
import { SignalMap, type ClientCore, type Part } from "@klatch/client/core";
import { computed, effect, untracked } from "@preact/signals";
import type { Chat } from "../../state/chat.ts";
import { announced } from "./slot.ts";

export type CallChanged = ServerCallChanged;

const confirmTimeout = 3000; // a node that has just started must poll LiveKit first
const offlineTimeout = 10_000;

class Calls implements Part {
  readonly byRoom = new SignalMap<CallChanged>();

  constructor(private readonly core: ClientCore) {
    const { store, events } = core;
    untracked(() => announced.forEach((n) => this.apply(n)));
    events.on("room_removed", ({ id }) => this.byRoom.delete(id));
    const online = computed(() => store.connection.value === "online");
    effect(() => {
      if (online.value && !store.live.value) return undefined; // the states follow the replay
      const timer = online.value ? setTimeout(() => this.dropUnconfirmed(), confirmTimeout) : setTimeout(() => this.clear(), offlineTimeout);
      return () => clearTimeout(timer);
    });
  }

  apply(n: Notice): void {
    if (n.type !== "call_changed") return;
    const { users } = this.core.store.people;
    for (const user of n.users ?? []) if (!users.has(user.id)) users.set(user.id, user);
    if (n.count > 0) this.byRoom.set(n.room, n);
    else this.byRoom.delete(n.room);
  }

  clear(): void {
    this.byRoom.clear();
  }

  private dropUnconfirmed(): void {
    for (const room of this.byRoom.peekKeys()) if (!announced.has(room)) this.byRoom.delete(room);
  }
}

/** Returns a room's call, and subscribes to it. */
export const callIn = (chat: Chat, room: string): CallChanged | undefined => chat.client.core.part(Calls).byRoom.get(room);

/** Returns all calls, and subscribes to them. */
export const allCalls = (chat: Chat): CallChanged[] => chat.client.core.part(Calls).byRoom.keys.flatMap((room) => callIn(chat, room) ?? []);
