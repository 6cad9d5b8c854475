// Rooms: found, made, joined, left; and who is in them.

import { words } from "../i18n/words.ts";
import { rememberBlocked } from "../offline/last-session.ts";
import { errorText } from "../state/error-text.ts";
import type { Store } from "../store/store.ts";
import { api } from "../wire/api.ts";
import { hasCode } from "../wire/errors.ts";
import type { Room } from "../wire/types.ts";
import { MemberPages } from "./memberpages.ts";
import type { Pager } from "./pager.ts";

export class RoomDesk {
  readonly members: MemberPages;

  constructor(
    private readonly store: Store,
    private readonly pager: Pager,
    private readonly report: (message: string) => void,
  ) {
    this.members = new MemberPages(store);
  }

  show(room: string): void {
    const { rooms, connection } = this.store;
    rooms.open.value = room;
    if (rooms.peek(room)?.role) this.refresh(room);
    else if (room && connection.peek() === "online") void this.peek(room);
  }

  /** Loads what is shown of a room. */
  refresh(room: string): void {
    void this.loadMembers(room);
    void this.pager.newest(room);
  }

  /** A room of a link that somebody was given: it can be shown if it is public. */
  private async peek(room: string): Promise<void> {
    try {
      this.entered(await this.current(room));
    } catch (e) {
      this.report(hasCode(e, "not_found") ? words.noSuchRoom : errorText(e));
      if (this.store.rooms.open.peek() === room) this.store.rooms.open.value = "";
    }
  }

  /** Asks for a room, and again if one changed meanwhile: the answer may be older than what was told. */
  private async current(id: string, tries = 3): Promise<Room> {
    const before = this.store.rooms.changes;
    const r = await api.room(id);
    return tries === 1 || before === this.store.rooms.changes ? r : this.current(id, tries - 1);
  }

  /**
   * What the next notice or visit tries again. An answer that knows less than has been told since it was asked for
   * would take counts back.
   */
  async loadRoom(id: string, tries = 3): Promise<void> {
    try {
      const r = await this.current(id);
      if (r.role === "") return;
      const known = this.store.rooms.peek(id)?.last?.id ?? "";
      if (known > (r.last?.id ?? "") && tries > 1) return this.loadRoom(id, tries - 1);
      this.store.setRoom(r);
      if (r.direct) await this.loadMembers(id);
    } catch (e) {
      console.warn(errorText(e));
    }
  }

  async loadMembers(room: string): Promise<void> {
    await this.members.load(room);
  }

  browse(): Promise<Room[]> {
    return api.publicRooms();
  }

  async make(title: string, topic: string, hidden: boolean): Promise<Room> {
    return this.entered(await api.createRoom({ title, topic, private: hidden }));
  }

  async join(room: string): Promise<Room> {
    return this.entered(await api.join(room));
  }

  /** The direct room with some people, by their ids or usernames. */
  async direct(...users: string[]): Promise<Room> {
    const r = this.entered(await api.directRoom(users));
    void this.loadMembers(r.id);
    return r;
  }

  private entered(r: Room): Room {
    this.store.setRoom(r);
    if (this.store.rooms.open.peek() === r.id && r.role) this.refresh(r.id);
    return r;
  }

  async leave(room: string): Promise<void> {
    await api.leave(room);
    this.store.removeRoom(room);
  }

  async loadBlocked(): Promise<void> {
    const me = this.store.myId;
    const { users } = await api.blocks();
    if (this.store.myId === me) this.setBlocked(users.map((u) => u.id));
  }

  async block(user: string, on: boolean): Promise<void> {
    await api.block(user, on);
    const others = [...this.store.people.blocked.peek()].filter((id) => id !== user);
    this.setBlocked(on ? [...others, user] : others);
  }

  private setBlocked(users: string[]): void {
    this.store.people.blocked.value = new Set(users);
    rememberBlocked(users);
  }

  async add(room: string, user: string): Promise<void> {
    await api.addMember(room, user);
    await this.loadMembers(room);
  }
}
