import { untracked } from "@preact/signals-core";
import { isTemporary } from "../protocol/errors.ts";
import type { Page } from "../protocol/types.ts";
import type { ChatStore } from "../state/chat-store.ts";
import type { CoreApi } from "../transport/core-api.ts";

const maxRemembered = 2000;

/** Loads single users and messages that the store lacks, each once. */
export class Lookup {
  private readonly requests = new Map<string, Promise<void>>(); // by id

  constructor(
    private readonly store: ChatStore,
    private readonly api: CoreApi,
  ) {}

  /** Allows another request for everything that was not found. */
  clear(): void {
    this.requests.clear();
  }

  /** Resolves when the user is in the store, or cannot be loaded now. */
  async user(id: string): Promise<void> {
    if (!id || this.store.people.users.has(id)) return;
    if (this.store.gate.closed) return this.store.gate.queue(() => this.user(id), id);
    await this.once(id, async () => this.store.people.received([await this.api.user(id)]));
  }

  /** Takes the users that came with a page, and loads the other authors. */
  authorsOf({ items, users = [] }: Pick<Page, "items" | "users">): void {
    this.store.people.received(users);
    for (const m of items) void this.user(m.user);
  }

  /** Loads a message into `ChatStore.quotes`, unless the store has it. */
  quote(room: string, id: string): void {
    if (untracked(() => this.store.quoted(room, id))) return;
    if (this.store.gate.closed) return this.store.gate.queue(() => this.quote(room, id), id);
    void this.once(id, async () => {
      const m = await this.api.message(room, id);
      this.store.setQuote(m);
      void this.user(m.user);
    });
  }

  private once(id: string, load: () => Promise<void>): Promise<void> {
    const earlier = this.requests.get(id);
    if (earlier) return earlier;
    if (this.requests.size >= maxRemembered) this.requests.clear();
    const request = load().catch((e: unknown) => {
      if (isTemporary(e)) this.requests.delete(id); // otherwise it is deleted or hidden, and stays unknown
    });
    this.requests.set(id, request);
    return request;
  }
}
