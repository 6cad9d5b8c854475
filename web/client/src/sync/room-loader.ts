import { isTemporary, retryAfter } from "../protocol/errors.ts";
import type { Room } from "../protocol/types.ts";
import type { ChatStore } from "../state/chat-store.ts";
import type { CoreApi } from "../transport/core-api.ts";

const coalesceFor = 300;
const retryDelay = 3000;
const maxTries = 3;

/** Loads rooms that the user has joined, and rooms whose unread counts only the server knows. */
export class RoomLoader {
  private readonly timers = new Map<string, ReturnType<typeof setTimeout>>(); // by room

  constructor(
    private readonly store: ChatStore,
    private readonly api: CoreApi,
    private readonly report: (error: unknown) => void,
  ) {}

  /** Returns a room from the server. Asks again if the response is older than the events that arrived meanwhile. */
  async fetch(id: string): Promise<Room> {
    const { rooms } = this.store;
    for (let tries = 1; ; tries++) {
      const revision = rooms.revision(id);
      const room = await this.api.room(id);
      const known = rooms.peek(id);
      const last = room.last?.id ?? "";
      const revised = revision !== rooms.revision(id);
      // The server must have the user's marker to count from it.
      const lacksMarker = known !== undefined && known.last_read > room.last_read && known.last_read < last;
      if (tries === maxTries && (revised || lacksMarker)) this.reload(id);
      if (tries === maxTries || !(revised || lacksMarker || (known?.last?.id ?? "") > last)) return room;
      if (lacksMarker) await this.api.markRead(id, known.last_read);
    }
  }

  /** Puts a room into the store, if the user is a member. Reports errors instead of rejecting. */
  async load(id: string): Promise<void> {
    const me = this.store.myId;
    try {
      const room = await this.fetch(id);
      if (room.role && me === this.store.myId) this.store.rooms.set(room);
    } catch (e) {
      // Without a connection, the next `ready` brings the room.
      if (isTemporary(e) && this.store.connection.peek() === "online") this.reload(id, Math.max(retryDelay, retryAfter(e)));
      this.report(e);
    }
  }

  /** Loads a room soon. Calls until then share that request. */
  reload(id: string, delay = coalesceFor): void {
    if (this.timers.has(id)) return;
    const run = (): void => {
      this.timers.delete(id);
      if (this.store.connection.peek() === "online") void this.load(id);
    };
    this.timers.set(id, setTimeout(run, delay));
  }

  clear(): void {
    for (const timer of this.timers.values()) clearTimeout(timer);
    this.timers.clear();
  }
}
