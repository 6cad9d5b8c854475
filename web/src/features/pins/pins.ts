// Which messages of the open room are pinned. Knows no DOM.

import type { Notice, PinList, User } from "@klatch/client";
import { signal } from "@preact/signals";
import type { Chat } from "../../state/chat.ts";

const none: ReadonlyMap<string, string> = new Map();

export class Pins {
  /** The user who pinned each message; "" for the operator. */
  readonly by = signal(none);
  /** False until the server has listed the pins. An older server never does. */
  readonly known = signal(false);
  /** Counts the edits of pinned messages. */
  readonly edits = signal(0);
  private room = "";
  private loading: Notice[] | null = null; // the notices since the latest request began

  constructor(
    private readonly learn: (users: User[]) => void,
    private readonly list: (room: string) => Promise<PinList>,
  ) {}

  /** Loads the pins of a room, and forgets those of the room before. "" is no room. */
  async show(room: string): Promise<void> {
    if (room !== this.room) {
      this.room = room;
      this.by.value = none;
      this.known.value = false;
    }
    const missed: Notice[] = (this.loading = []);
    const list = room ? await this.list(room).catch(() => null) : null; // the next connection tries again
    if (this.loading !== missed) return;
    this.loading = null;
    if (!list) return;
    this.learn(list.users);
    this.by.value = list.items.length > 0 ? new Map(list.items.map((p) => [p.message.id, p.by ?? ""])) : none;
    this.known.value = true;
    for (const n of missed) this.apply(n);
  }

  apply(n: Notice): void {
    if (n.type === "reset" || (n.type === "ready" && !(n.resumed && this.known.peek()))) return void this.show(this.room);
    if ((n.type !== "pin_changed" && n.type !== "message_deleted" && n.type !== "message_edited" && n.type !== "messages_expired") || n.room !== this.room) return;
    this.loading?.push(n);
    const by = new Map(this.by.peek());
    if (n.type === "messages_expired") {
      for (const id of by.keys()) if (id < n.before) by.delete(id);
      if (by.size < this.by.peek().size) this.by.value = by;
    } else if (n.type === "message_edited") {
      if (by.has(n.id)) this.edits.value++;
    } else if (n.type === "pin_changed" && n.pinned) {
      this.by.value = by.set(n.id, n.by ?? "");
    } else if (by.delete(n.id)) {
      this.by.value = by;
    }
  }
}

const all = new WeakMap<Chat, Pins>();

/** Returns the pins of a chat, which follow its events from the first call on. */
export function pinsOf(chat: Chat): Pins {
  const known = all.get(chat);
  if (known) return known;
  const pins = new Pins((users) => chat.lookup.authorsOf({ items: [], users }), chat.client.api.pins);
  chat.client.on("event", (n) => pins.apply(n));
  all.set(chat, pins);
  return pins;
}
