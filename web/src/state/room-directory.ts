// Finds rooms by name for #room links. It knows only what the server shows to the user: their own rooms and public ones.
// The server responds alike for a private room and for none, so a link reveals nothing.

import { ServerError, type Room } from "@klatch/client";
import { SignalMap } from "@klatch/client/core";
import { api } from "./api.ts";
import type { Chat } from "./chat.ts";
import { publicRooms } from "./room-changes.ts";

const listLifetime = 15_000;
const listTimeout = 1000;
const period = 60_000;
const mostLookups = 60; // in a period: most words after a # are not rooms

class RoomDirectory {
  private readonly found = new SignalMap<Room>(); // public rooms, by name
  private readonly asked = new Map<string, string>(); // in this period, by name: for which message
  private lookups = 0;
  private periodEnds = 0;
  private list: Promise<Room[]> = Promise.resolve([]);
  private listExpires = 0;

  constructor(
    private readonly chat: Chat,
    readonly user: string,
  ) {}

  /** Returns the room with a name as far as it is known, and subscribes to it. */
  get(name: string): Room | undefined {
    const [own, namesake] = this.chat.store.rooms.joined.value.filter((r) => r.name === name);
    return namesake ? undefined : (own ?? this.found.get(name));
  }

  /** Asks the server for a name in a message. A newer message asks again, because the room may be new too. */
  lookUp(name: string, message: string): void {
    if (Date.now() > this.periodEnds) {
      this.periodEnds = Date.now() + period;
      this.lookups = 0;
      this.asked.clear();
    }
    const earlier = this.asked.get(name);
    if ((earlier !== undefined && (earlier >= message || this.found.has(name))) || this.lookups >= mostLookups) return;
    if (this.chat.store.rooms.joined.peek().some((r) => r.name === name)) return;
    this.lookups++;
    this.asked.set(name, message);
    api.room(name).then(
      (room) => (room.private || room.name !== name ? this.found.delete(name) : this.found.set(name, room)),
      (e: unknown) => (e instanceof ServerError ? this.found.delete(name) : this.asked.delete(name)),
    );
  }

  /** Returns the user's rooms, and up to 1,000 public ones if the server lists them in time. */
  async visible(): Promise<Room[]> {
    if (Date.now() > this.listExpires) {
      this.listExpires = Date.now() + listLifetime;
      this.list = publicRooms().catch(() => []);
    }
    const listed = await Promise.race([this.list, new Promise<Room[]>((done) => setTimeout(done, listTimeout, []))]);
    const own = this.chat.store.rooms.joined.peek().filter((r) => !r.direct);
    const taken = new Set(own.map((r) => r.name));
    return [...own, ...listed.filter((r) => !taken.has(r.name))];
  }
}

const directories = new WeakMap<Chat, RoomDirectory>();

/** Returns the directory of the user who is signed in. */
export function roomDirectory(chat: Chat): RoomDirectory {
  let directory = directories.get(chat);
  if (directory?.user !== chat.store.myId) directories.set(chat, (directory = new RoomDirectory(chat, chat.store.myId)));
  return directory;
}
