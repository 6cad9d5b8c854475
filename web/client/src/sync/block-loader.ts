// Keeps `ChatStore.blocked` current: it loads the list once, and again if events were missed. A resume replays changes.

import type { ClientCore } from "../client-core.ts";
import type { Part } from "../part.ts";
import { hasCode, isTemporary, retryAfter } from "../protocol/errors.ts";
import type { Notice } from "../protocol/types.ts";

const retryDelay = 3000;

export class BlockLoader implements Part {
  private loaded = false;
  private during: Map<string, boolean> | null = null; // the changes since the running request began
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly core: ClientCore) {
    if (core.store.connection.peek() === "online") void this.load();
  }

  /** Takes a change that the server has stored. */
  changed(id: string, blocked: boolean): void {
    const { store } = this.core;
    this.during?.set(id, blocked);
    store.setBlocked(withChanges(store.blocked.peek(), new Map([[id, blocked]])), true);
  }

  apply(n: Notice): void {
    if (n.type === "block_changed") this.changed(n.id, n.blocked);
    else if (n.type === "reset" || (n.type === "ready" && !(n.resumed && this.loaded))) void this.load();
  }

  clear(): void {
    clearTimeout(this.timer);
    this.during = null;
    this.loaded = false;
  }

  private async load(): Promise<void> {
    const { store, api } = this.core;
    this.clear();
    const during = (this.during = new Map<string, boolean>());
    try {
      const { users, rooms } = await api.blocks();
      if (this.during !== during) return;
      this.during = null;
      this.loaded = true;
      // In app mode `rooms` also has the users whose names the server no longer shows.
      store.setBlocked(withChanges([...users.map((u) => u.id), ...rooms], during));
    } catch (e) {
      if (this.during !== during) return;
      // Without a connection, the next `ready` tries again.
      if (isTemporary(e) && store.connection.peek() === "online") this.timer = setTimeout(() => void this.load(), Math.max(retryDelay, retryAfter(e)));
      if (!hasCode(e, "forbidden")) this.core.report("blocks", e); // a token for some rooms cannot list them
    }
  }
}

function withChanges(ids: Iterable<string>, changes: Map<string, boolean>): string[] {
  return [...ids, ...changes.keys()].filter((id) => changes.get(id) ?? true);
}
