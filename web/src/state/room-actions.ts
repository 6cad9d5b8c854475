import { hasCode, type Room } from "@klatch/client";
import type { ClientCore } from "@klatch/client/core";
import { signal } from "@preact/signals";
import { words } from "../i18n/words.ts";
import { api } from "./api.ts";
import { errorText } from "./error-text.ts";

const maxBrowsedPages = 5;

/** Opens, creates, joins and leaves rooms. */
export class RoomActions {
  /** The room that is shown; "" for none. */
  readonly open = signal("");

  constructor(
    private readonly core: ClientCore,
    private readonly report: (message: string) => void,
  ) {}

  show(room: string): void {
    const { rooms, connection } = this.core.store;
    this.open.value = room;
    if (rooms.peek(room)?.role) this.refresh(room);
    else if (room && connection.peek() === "online") void this.preview(room);
  }

  /** Returns up to 1,000 public rooms. */
  async browse(): Promise<Room[]> {
    const rooms: Room[] = [];
    for (let after: string | null = "", pages = 0; after !== null && pages < maxBrowsedPages; pages++) {
      const page = await api.publicRooms({ limit: 200, after });
      rooms.push(...page.items);
      after = page.next;
    }
    return rooms;
  }

  async make(title: string, topic: string, hidden: boolean): Promise<Room> {
    return this.entered(await api.createRoom({ title, topic, private: hidden }));
  }

  async join(room: string): Promise<Room> {
    return this.entered(await api.join(room));
  }

  /** Returns the direct room with some users, by their ids or usernames. */
  async direct(...users: string[]): Promise<Room> {
    const r = this.entered(await api.directRoom(users));
    void this.core.members.load(r.id);
    return r;
  }

  async leave(room: string): Promise<void> {
    await api.leave(room);
    this.core.store.removeRoom(room);
  }

  async add(room: string, user: string): Promise<void> {
    await api.setMember(room, user);
    await this.core.members.load(room);
  }

  private refresh(room: string): void {
    void this.core.members.load(room);
    void this.core.history.newest(room);
  }

  /** Loads the room of a link. A public one can be shown to users who are not members. */
  private async preview(room: string): Promise<void> {
    try {
      this.entered(await this.core.rooms.fetch(room));
    } catch (e) {
      this.report(hasCode(e, "not_found") ? words.noSuchRoom : errorText(e));
      if (this.open.peek() === room) this.open.value = "";
    }
  }

  private entered(r: Room): Room {
    this.core.store.rooms.set(r);
    if (this.open.peek() === r.id && r.role) this.refresh(r.id);
    return r;
  }
}
