import { hasCode, type Room } from "@klatch/client";
import { ArchivedRooms, type ClientCore } from "@klatch/client/core";
import { computed, effect, signal, untracked } from "@preact/signals";
import { words } from "../i18n/words.ts";
import { errorText } from "./error-text.ts";

/** Opens and joins rooms. room-changes.ts has what dialogs do. */
export class RoomActions {
  /** The room that is shown; "" for none. */
  readonly open = signal("");
  /** Whether the list of its members is shown. */
  readonly listsMembers = signal(false);

  constructor(
    private readonly core: ClientCore,
    private readonly report: (message: string) => void,
  ) {
    const { store } = core;
    effect(() => core.screen.watch({ rooms: [this.open.value], details: true }));
    const archived = core.part(ArchivedRooms);
    effect(() => archived.watch(this.open.value));
    const previewed = computed(() => (store.rooms.get(this.open.value)?.role === "" ? this.open.value : ""));
    effect(() => {
      const room = previewed.value;
      return () => untracked(() => this.endPreview(room));
    });
  }

  /** Without events, the messages and counts of a room that was only read are outdated. */
  private endPreview(room: string): void {
    const { store, rooms } = this.core;
    const r = store.rooms.peek(room);
    if (r?.role) {
      store.eachTimeline(room, (t) => t.reset());
      rooms.reload(room);
      this.refresh(room);
    } else if (r) store.removeRoom(room);
  }

  show(room: string): void {
    const { rooms, connection, gate } = this.core.store;
    if (room) gate.release();
    this.open.value = room;
    if (rooms.peek(room)?.role) this.refresh(room);
    else if (room && connection.peek() === "online") void this.preview(room);
  }

  async join(room: string): Promise<Room> {
    return this.entered(await this.core.api.join(room));
  }

  private refresh(room: string): void {
    const { store, screen, members, history } = this.core;
    const cached = store.timeline(room).wantsNewest && store.cache?.load(room);
    if (cached) screen.hold(cached); // its rows may need something too
    if (!store.watching) void members.load(room);
    void history.newest(room);
  }

  /** Loads the room of a link. A public one can be shown to users who are not members. */
  private async preview(room: string): Promise<void> {
    try {
      const r = await this.core.rooms.fetch(room);
      if (this.open.peek() === room) this.entered(r);
    } catch (e) {
      this.report(hasCode(e, "not_found") ? words.noSuchRoom : errorText(e));
      if (this.open.peek() === room) this.open.value = "";
    }
  }

  /** Takes a room from a response, and loads it if it is open. */
  entered(r: Room): Room {
    this.core.store.rooms.set(r);
    if (this.open.peek() === r.id && r.role) this.refresh(r.id);
    return r;
  }
}
