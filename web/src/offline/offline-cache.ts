// What this browser remembers of an account: put into the store at a start, and kept up as the store changes.
//
// A kept page counts as if this page had been asleep since: what has happened comes by the cursor. Pages of rooms
// that are not shown are read when there is news of them, or when they are opened.

import type { Posting } from "../chat/posting.ts";
import type { Store, Watcher } from "../store/store.ts";
import type { User } from "../wire/types.ts";
import { AccountDatabase } from "./account-database.ts";
import type { CacheIndex, CacheWriter } from "./cache-writer.ts";
import { rememberUser } from "./last-session.ts";
import type { KeptPage, Overview, Start, Weight } from "./schema.ts";
import { dropSnapshot, readSnapshot, type Snapshot } from "./snapshot.ts";
import { Tabs, type SignOut, type TabMessage } from "./tabs.ts";

export interface Remembered {
  cursor: string;
  open: string;
}

export class OfflineCache implements Watcher, CacheIndex {
  readonly dirty = new Set<string>();
  pages = new Map<string, Weight>();
  turn = -1;
  replace = true;
  due = false;
  readonly reading = new Map<string, Promise<void>>();
  private readonly database: AccountDatabase;
  private readonly tabs: Tabs;
  private writer: CacheWriter | null = null;
  private over = false;
  private shown: Snapshot | null = null;

  constructor(
    private readonly user: User,
    private readonly store: Store,
    private readonly posting: Posting,
    hear: (t: TabMessage) => void,
  ) {
    this.database = new AccountDatabase(user.id);
    this.tabs = new Tabs(user.id, hear);
    store.watcher = this;
    store.drafts.written = (room, text) => {
      this.database.putDraft(room, text);
      this.tabs.tell({ kind: "draft", room, text });
    };
    posting.box = this.database;
    rememberUser(user);
  }

  tell(t: TabMessage): void {
    this.tabs.tell(t);
  }

  /** Shows what there is a snapshot of, at once: tells of which room, if there is one. */
  snapshot(room: string): string | null {
    const g = (this.shown = readSnapshot(this.user.id, room));
    if (!g) return null;
    this.store.recall(g.rooms, g.users, g.direct);
    this.store.timeline(g.page.room).addKept(g.page.from, g.page.messages);
    return g.open;
  }

  /**
   * Puts what is remembered into the store; a room of which a page is wanted, or "" for the one last shown. Unless it is
   * recent, only what the user has written themselves.
   */
  async begin(room: string, recent = true): Promise<Remembered> {
    const reading = this.database.start(room);
    const start = (await this.database.opensSoon()) ? await reading : null;
    if (this.over) return { cursor: "", open: "" };
    const overview = start?.overview;
    const { shown } = this;
    if (shown && shown.turn !== overview?.turn) this.store.timeline(shown.page.room).forget();
    if (overview && recent) this.take(overview, start.page);
    if (start) this.takeUnsent(start);
    else void reading.then((late) => this.takeUnsent(late)); // the server has the rest
    return { cursor: (recent && overview?.cursor) || "", open: overview?.open ?? "" };
  }

  private takeUnsent({ drafts, posts }: Start): void {
    if (this.over) return;
    for (const d of drafts) if (!this.store.drafts.get(d.room)) this.store.drafts.tell(d.room, d.text);
    this.posting.restore(posts);
  }

  private take(o: Overview, page: KeptPage | null): void {
    this.turn = o.turn;
    this.replace = false;
    this.store.recall(o.rooms, o.users, o.direct);
    for (const p of o.pages) {
      this.pages.set(p.room, p);
      this.store.kept.add(p.room);
    }
    if (page) this.store.timeline(page.room).addKept(page.from, page.messages);
    this.dirty.clear();
    this.due = false;
  }

  // As the watcher of the store.

  changed(room?: string): void {
    if (room !== undefined) this.dirty.add(room);
    this.due = true;
    this.writer?.soon();
  }

  wanted(room: string): void {
    void this.read(room);
  }

  /** Brings a page that is kept and not here. */
  read(room: string): Promise<void> | undefined {
    if (!this.store.kept.has(room) || !this.pages.has(room)) return undefined;
    const running = this.reading.get(room);
    if (running) return running;
    this.dirty.add(room); // whatever comes of it, what is kept is older than what is known
    const t = this.store.timeline(room);
    const { epoch } = t;
    const reading = this.database.page(room).then((p) => {
      this.reading.delete(room);
      if (p && !this.over && t.epoch === epoch && t.wantsNewest) t.addKept(p.from, p.messages);
      this.changed(room);
    });
    this.reading.set(room, reading);
    return reading;
  }

  /** The server cannot say what has happened since: what is kept is of no use. */
  reset(): void {
    this.replace = true;
    this.changed();
  }

  /** Goes on to write, once there is time to load what does that. */
  async write(cursor: () => string): Promise<void> {
    const { CacheWriter } = await import("./cache-writer.ts");
    if (this.over || this.writer) return;
    this.writer = new CacheWriter(this.user.id, this.database, this.store, this, cursor);
    this.writer.start();
  }

  /** The page may end at any moment. */
  hurry(): void {
    this.database.writeDrafts();
    void this.writer?.flush();
  }

  /** The account is left. */
  async end(kind: SignOut = "out"): Promise<void> {
    this.over = true;
    this.writer?.stop();
    this.tabs.close();
    this.store.watcher = this.posting.box = null;
    this.store.drafts.written = () => undefined;
    rememberUser(null);
    dropSnapshot();
    await (kind === "out" ? this.database.erase() : this.database.eraseHistory());
  }
}
