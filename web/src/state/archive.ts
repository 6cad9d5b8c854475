// The page connects without the user's archived rooms, apart from the open one. They load when a view needs them.

import type { Inbox, Notice } from "@klatch/client";
import { ArchivedRooms, type ClientCore, type Part } from "@klatch/client/core";
import { effect, signal, untracked } from "@preact/signals";

export class Archive implements Part {
  /** Whether the user may have archived rooms. */
  readonly exists = signal(false);
  /** Whether the sidebar lists them. */
  readonly listed = signal(false);
  private requested = false; // on this connection

  constructor(private readonly core: ClientCore) {
    effect(() => (this.listed.value ? this.need() : undefined));
    effect(() => void (this.exists.value ||= core.store.rooms.joined.value.some((r) => r.archived)));
  }

  /** Keeps them in the store until the returned function is called. */
  need(): () => void {
    const { store } = this.core;
    const release = this.core.part(ArchivedRooms).hold(() => store.rooms.joined.peek().map((r) => r.id));
    const stop = effect(() => {
      if (store.connection.value !== "online" || !this.exists.value || this.requested) return;
      this.requested = true;
      untracked(() => this.load()).catch((e: unknown) => {
        this.requested = false;
        this.core.report("inbox", e);
      });
    });
    return () => {
      stop();
      release();
    };
  }

  private async load(): Promise<void> {
    const { api, store, closed } = this.core;
    for (let after: string | null = ""; after !== null; ) {
      const page: Inbox = await api.request("GET", `/inbox?state=closed&limit=200${after && `&after=${encodeURIComponent(after)}`}`);
      if (closed.aborted) return;
      for (const r of page.items) delete r.last_message; // the cache would keep it with the room
      store.restore(page.items.filter((r) => !store.rooms.peek(r.id)), [], []);
      after = page.next;
    }
  }

  apply(n: Notice): void {
    if (n.type !== "ready") return;
    this.requested = false;
    this.exists.value = n.has_archived === true;
  }

  clear(): void {
    this.exists.value = this.listed.value = false;
  }
}
