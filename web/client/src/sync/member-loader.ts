import type { Member, MemberList } from "../protocol/types.ts";
import type { ChatStore } from "../state/chat-store.ts";
import type { CoreApi } from "../transport/core-api.ts";

const pageSize = 200;
const maxAutomatic = 1000; // members that are loaded without a call of `more`
const smallRoom = 250; // larger rooms have no events for single members
const pause = 3000;

/** Loads the members of rooms page by page, one request at a time for each room. */
export class MemberLoader {
  private readonly running = new Map<string, Promise<void>>(); // by room
  private readonly pauses = new Map<string, number>(); // by room: when `more` may ask again

  constructor(
    private readonly store: ChatStore,
    private readonly api: CoreApi,
    private readonly report: (error: unknown) => void,
  ) {}

  /** Loads all members of a small room. Of a large one, it loads the first page, or as many as were loaded before. */
  load(room: string): Promise<void> {
    return this.enqueue(room, () => this.reload(room));
  }

  /** Loads the next page, if there is one. */
  more(room: string): Promise<void> {
    const next = this.store.people.moreMembers.peek(room);
    if (!next || (this.pauses.get(room) ?? 0) > Date.now()) return Promise.resolve();
    return this.running.get(room) ?? this.enqueue(room, () => this.next(room, next));
  }

  /** Loads up to 1,000 members. */
  async many(room: string): Promise<void> {
    const { people } = this.store;
    for (let had = -1; ; ) {
      const have = people.members.peek(room)?.length ?? 0;
      if (have >= maxAutomatic || have === had || !people.moreMembers.peek(room)) return;
      had = have;
      await this.more(room);
    }
  }

  private enqueue(room: string, load: () => Promise<void>): Promise<void> {
    const before = this.running.get(room) ?? Promise.resolve();
    const turn = before.then(() => this.store.people.keepUpdates(load)).catch((e: unknown) => {
      this.pauses.set(room, Date.now() + pause);
      this.report(e);
    });
    this.running.set(room, turn);
    return turn.finally(() => {
      if (this.running.get(room) === turn) this.running.delete(room);
    });
  }

  private async reload(room: string): Promise<void> {
    const { people, rooms } = this.store;
    const small = (rooms.peek(room)?.members ?? 0) <= smallRoom;
    const wanted = small ? smallRoom : Math.min(people.members.peek(room)?.length ?? 0, maxAutomatic);
    const found: Member[] = [];
    let next: string | null = "";
    do {
      const page: MemberList = await this.api.members(room, { limit: pageSize, after: next });
      found.push(...page.items);
      next = page.next;
    } while (next !== null && found.length < wanted);
    if (this.store.me.peek()) people.setMembers(room, found, next);
  }

  private async next(room: string, after: string): Promise<void> {
    const { items, next } = await this.api.members(room, { limit: pageSize, after });
    if (this.store.rooms.peek(room)) this.store.people.addMembers(room, items, next); // unless the user has left
  }
}
