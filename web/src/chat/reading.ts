// Tells the server how far the user has read. Of a burst of messages it hears once.

import type { Store } from "../store/store.ts";
import { api } from "../wire/api.ts";
import type { Connection } from "../wire/connection.ts";
import type { Room } from "../wire/types.ts";

const delay = 300;
/** The least time between two markers of a room: every reader of a busy room sends them. */
const interval = 1000;

export class Reading {
  /** Is told of what is read here. */
  marked: (room: string, id: string) => void = () => undefined;
  private readonly told = new Map<string, string>(); // room to what the server will be told
  private last = { room: "", at: 0 }; // the latest marker that was sent

  constructor(
    private readonly store: Store,
    private readonly connection: Pick<Connection, "send">,
  ) {}

  /** The newest message is in view. */
  seen(room: string): void {
    const id = this.store.timeline(room).newest()?.id ?? "";
    const r = this.store.rooms.peek(room);
    if (this.store.connection.peek() !== "online" || !r?.role || r.last_read >= id) return;
    this.store.rooms.markRead(room, id);
    this.marked(room, id);
    const waiting = this.told.has(room);
    this.told.set(room, id);
    const rest = this.last.room === room ? this.last.at + interval - performance.now() : 0;
    if (!waiting) setTimeout(() => this.tell(room), Math.max(delay, rest));
  }

  /** Returns the markers that are newer here than in the server's rooms: a crash or a lost connection dropped them. */
  lost(rooms: readonly Room[]): [room: string, id: string][] {
    return rooms.flatMap((r) => {
      const id = this.store.rooms.peek(r.id)?.last_read ?? "";
      return id > r.last_read ? [[r.id, id]] : [];
    });
  }

  /** The page may end: what waits is told now, by a request that outlives it. */
  pause(): void {
    const waiting = [...this.told];
    this.told.clear();
    // What does not arrive stays unread for the server.
    for (const [room, id] of waiting) void api.markRead(room, id).catch(() => undefined);
  }

  private tell(room: string): void {
    const id = this.told.get(room);
    this.told.delete(room);
    if (!id) return;
    this.last = { room, at: performance.now() };
    this.connection.send({ type: "read", room, id });
  }
}
