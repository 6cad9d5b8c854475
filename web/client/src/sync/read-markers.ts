import type { Room } from "../protocol/types.ts";
import type { ChatStore } from "../state/chat-store.ts";
import { largeRoom } from "../state/crowd-gate.ts";
import type { CoreApi } from "../transport/core-api.ts";
import type { Connection } from "../transport/connection.ts";

const delay = 300;
const maxSpread = 5000; // a crowd reads a message at the same moment
const interval = 1000; // between two markers of a room: every reader of a busy room sends them

/** Tells the server how far the user has read. A burst of messages causes one marker. */
export class ReadMarkers {
  private readonly waiting = new Map<string, string>(); // message ids by room
  private last = { room: "", at: 0 }; // the latest marker that was sent

  constructor(
    private readonly store: ChatStore,
    private readonly api: CoreApi,
    private readonly connection: Pick<Connection, "send">,
  ) {}

  /** Moves the marker at once in the store, and soon on the server. Reports whether it moved. */
  mark(room: string, id: string): boolean {
    const r = this.store.rooms.peek(room);
    if (!r?.role || r.last_read >= id) return false;
    this.store.rooms.markRead(room, id);
    const scheduled = this.waiting.has(room);
    this.waiting.set(room, id);
    const rest = this.last.room === room ? this.last.at + interval - performance.now() : 0;
    const spread = r.members > largeRoom ? Math.min(r.members / 2, maxSpread) : 0;
    if (!scheduled) setTimeout(() => this.send(room), Math.max(delay + Math.random() * spread, rest));
    return true;
  }

  /** Returns the markers that are newer here than in the server's rooms: a crash or a lost connection dropped them. */
  lost(rooms: readonly Room[]): [room: string, id: string][] {
    return rooms.flatMap((r) => {
      const id = this.store.rooms.peek(r.id)?.last_read ?? "";
      return id > r.last_read ? [[r.id, id]] : [];
    });
  }

  /** Sends the waiting markers by requests that outlive the page. If one fails, the next `ready` repeats it. */
  flush(): void {
    for (const [room, id] of this.waiting) void this.api.markRead(room, id).catch(() => undefined);
    this.waiting.clear();
  }

  /** Sends the waiting markers on the connection at once. */
  sendNow(): void {
    for (const room of this.waiting.keys()) this.send(room);
  }

  private send(room: string): void {
    const id = this.waiting.get(room);
    this.waiting.delete(room);
    if (!id) return;
    this.last = { room, at: performance.now() };
    this.connection.send({ type: "read", room, id });
  }
}
