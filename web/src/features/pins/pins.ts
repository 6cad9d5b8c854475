// Which messages of the open room are pinned. Events keep the pins of earlier rooms current too.

import type { Notice, PinList, User } from "@klatch/client";
import { computed, signal } from "@preact/signals";
import type { Chat } from "../../state/chat.ts";
import { none, pinners } from "./slot.ts";

export class Pins {
  /** The user who pinned each message; "" for the operator. */
  readonly by = signal(none);
  /** False until the server has listed the pins. */
  readonly known = signal(false);
  /** Counts the edits of pinned messages. */
  readonly edits = signal(0);
  private readonly kept = new Map<string, ReadonlyMap<string, string>>(); // by room
  private room = "";
  private loading: Notice[] | null = null; // the notices since the latest request began

  constructor(
    private readonly learn: (users: User[]) => void,
    private readonly list: (room: string) => Promise<PinList>,
    private readonly hasEvents: (room: string) => unknown = () => false,
  ) {}

  /** Loads the pins of a room, unless they are kept. "" is no room. */
  async show(room: string): Promise<void> {
    const kept = this.kept.get(room);
    if (room !== this.room) {
      this.room = room;
      this.by.value = kept ?? none;
      this.known.value = Boolean(kept);
    }
    if (kept) return void (this.loading = null);
    const missed: Notice[] = (this.loading = []);
    const list = room ? await this.list(room).catch(() => null) : null; // the next connection tries again
    if (this.loading !== missed) return;
    this.loading = null;
    if (!list) return;
    this.learn(list.users);
    this.by.value = list.items.length > 0 ? new Map(list.items.map((p) => [p.message.id, p.by ?? ""])) : none;
    this.known.value = true;
    if (this.hasEvents(room)) this.kept.set(room, this.by.peek());
    for (const n of missed) this.apply(n);
  }

  forget(room: string): void {
    this.kept.delete(room);
  }

  apply(n: Notice): void {
    if (n.type === "reset" || n.type === "block_changed" || (n.type === "ready" && !(n.resumed && this.known.peek()))) {
      this.kept.clear();
      return void this.show(this.room);
    }
    if (n.type !== "pin_changed" && n.type !== "message_deleted" && n.type !== "message_edited" && n.type !== "messages_expired") return;
    const open = n.room === this.room;
    const before = open ? this.by.peek() : this.kept.get(n.room);
    const by = new Map(before);
    if (open) this.loading?.push(n);
    if (n.type === "message_edited") return void (open && by.has(n.id) && this.edits.value++);
    if (n.type === "pin_changed" && n.pinned) by.set(n.id, n.by ?? "");
    else for (const id of by.keys()) if (n.type === "messages_expired" ? id < n.before : id === n.id) by.delete(id);
    if (n.type !== "pin_changed" && by.size === before?.size) return;
    if (open) this.by.value = by;
    if (this.kept.has(n.room)) this.kept.set(n.room, by);
  }
}

const all = new WeakMap<Chat, Pins>();

/** Returns the pins of a chat, which follow its events from the first call on. */
export function pinsOf(chat: Chat): Pins {
  const known = all.get(chat);
  if (known) return known;
  const { store, client } = chat;
  // A page that shows its cache asks after `ready`, with its other reads.
  const list = (room: string): Promise<PinList> => (store.connection.peek() === "online" ? client.api.pins(room) : Promise.reject());
  const pins = new Pins((users) => store.addDetails({ users }), (room) => Promise.resolve(room).then(list), (room) => store.watching && store.rooms.peek(room)?.role);
  client.on("room_removed", ({ id }) => pins.forget(id));
  client.on("event", (n) => pins.apply(n));
  all.set(chat, pins);
  return pins;
}

/** Shows the pins of the open room from now on. */
export function followPins(chat: Chat): void {
  const pins = pinsOf(chat);
  computed(() => chat.store.rooms.get(chat.rooms.open.value)?.id ?? "").subscribe((room) => void pins.show(room));
  pins.by.subscribe((by) => (pinners.value = by));
}
