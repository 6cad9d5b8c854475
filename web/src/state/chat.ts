// The client without its face: the store, the connection and REST put together. Knows no DOM.

import { batch, signal } from "@preact/signals";
import { Missing } from "../chat/missing.ts";
import { Pager } from "../chat/pager.ts";
import { Posting } from "../chat/posting.ts";
import { Reading } from "../chat/reading.ts";
import { RoomDesk } from "../chat/roomdesk.ts";
import { Pins } from "../features/pins/pins.ts";
import { words } from "../i18n/words.ts";
import { isRecent, lastBlocked, lastUser, oweLogout, owesLogout, rememberAnswer } from "../offline/last-session.ts";
import { OfflineCache } from "../offline/offline-cache.ts";
import type { SignOut, TabMessage } from "../offline/tabs.ts";
import { calledOf } from "../store/rooms.ts";
import { Store } from "../store/store.ts";
import { api } from "../wire/api.ts";
import { backoff } from "../wire/backoff.ts";
import { Connection, type Listener, type State } from "../wire/connection.ts";
import { hasCode, ServerError } from "../wire/errors.ts";
import type { Message, Notice, Registration, Room, User } from "../wire/types.ts";
import { errorText, sentence } from "./error-text.ts";

/** failed: whether anybody is signed in could not be found out. */
export type Phase = "starting" | "failed" | "out" | "in";

const renewals = 4;
const renewEvery = 500;

export class Chat implements Listener {
  readonly store = new Store();
  readonly phase = signal<Phase>("starting");
  readonly missing = new Missing(this.store);
  readonly pins = new Pins((users) => users.forEach((u) => this.store.people.users.set(u.id, u)));
  readonly pager: Pager;
  readonly rooms: RoomDesk;
  readonly posting: Posting;
  readonly reading: Reading;
  private readonly connection: Connection;
  private cache: OfflineCache | null = null;
  private ending: Promise<boolean> | null = null;
  private starting: Promise<void> | null = null;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private wanted = ""; // the room that a start is for
  /** Is told of each message that comes. */
  said: (m: Message) => void = () => undefined;
  /** Runs what a notice changes: views decide when they draw it. */
  pace: (change: () => void) => void = (change) => change();

  constructor(
    wsURL: string,
    readonly report: (message: string) => void,
  ) {
    this.connection = new Connection(wsURL, this);
    this.pager = new Pager(this.store, this.missing, report);
    this.rooms = new RoomDesk(this.store, this.pager, report);
    this.posting = new Posting(this.store, this.connection);
    this.reading = new Reading(this.store, this.connection);
    this.pager.kept = (room) => this.cache?.read(room);
    this.posting.gone = (nonce) => this.cache?.tell({ kind: "discarded", nonce });
    this.reading.marked = (room, id) => this.cache?.tell({ kind: "read", room, id });
  }

  // The account.

  /**
   * Shows what is remembered of who was here last, and lets the server correct it; or else asks who is here.
   * Of the room that the address names, or "", a page is wanted at once; reopen is told which room was open last, and
   * says whether it is to be open again.
   */
  async restore(room = "", reopen: (room: string) => boolean = () => false): Promise<void> {
    this.phase.value = "starting";
    await this.startWithRetry(room, reopen, 0);
  }

  /** Runs one start at a time, and repeats it with growing delays while the server is unavailable. */
  private async startWithRetry(room: string, reopen: (room: string) => boolean, attempt: number): Promise<void> {
    await (this.starting ??= this.start(room, reopen).finally(() => (this.starting = null)));
    clearTimeout(this.retry);
    if (this.phase.peek() !== "failed") return;
    this.retry = setTimeout(() => {
      if (this.phase.peek() === "failed") void this.startWithRetry(room, reopen, attempt + 1);
    }, backoff(attempt));
  }

  private async start(room: string, reopen: (room: string) => boolean): Promise<void> {
    if (owesLogout() && !(await this.endSession())) return void (this.phase.value = "out");
    const user = lastUser();
    if (user) return this.comeBack(user, room, reopen);
    if (!room) return this.ask();
    // Who comes by a link to a room is mostly signed in: what shows it is asked for at once and drawn once, and
    // the connection, which takes longer than all that, made after it.
    this.wanted = room;
    const page = this.pager.ahead(room);
    await this.ask(api.room(room).catch(() => null), page); // who may not see it hears of that once connected
  }

  private async ask(asked?: Promise<Room | null>, page?: Promise<void>): Promise<void> {
    try {
      const [user, room] = await Promise.all([api.me(), asked, page]);
      this.enter(user, room);
    } catch (e) {
      if (this.phase.peek() === "in") return; // signed in during a retry
      this.connection.stop();
      this.phase.value = hasCode(e, "unauthorized") ? "out" : "failed";
    }
  }

  /** Says whether somebody may sign in: the server has to hear first of a sign-out that it missed, or it would end the new session. */
  async maySignIn(): Promise<boolean> {
    return !owesLogout() || (await this.endSession());
  }

  async login(username: string, password: string): Promise<void> {
    if (owesLogout()) await this.endSession();
    this.enter((await api.login(username, password)).user);
  }

  async register(c: Registration): Promise<void> {
    if (owesLogout()) await this.endSession();
    this.enter((await api.register(c)).user);
  }

  /** Sets a new password by an administrator's link, and signs in as its user. */
  async setPassword(token: string, password: string): Promise<void> {
    if (owesLogout()) await this.endSession();
    const { user } = await api.setPassword(token, password);
    if (this.phase.peek() === "in") this.signOut("expired"); // it may be somebody else's link
    this.enter(user);
  }

  /** Erases what is here first: the server may be out of reach, and hears of it later. */
  async logout(): Promise<void> {
    oweLogout(true);
    this.signOut("out");
    if (!(await this.endSession())) this.report(words.signedOutHere);
  }

  /** Tells the server of a sign-out, once at a time: an answer that came after a sign-in would end that. */
  private endSession(): Promise<boolean> {
    return (this.ending ??= this.endSessionNow().finally(() => (this.ending = null)));
  }

  /** Says whether the server knows. */
  private async endSessionNow(): Promise<boolean> {
    try {
      await api.logout();
    } catch (e) {
      if (e instanceof ServerError && e.fields[0]?.field === "token") {
        // The session belongs to the app that embeds klatch, so the user is still signed in.
        this.report(sentence(e.message));
        void this.ask();
      } else if (!hasCode(e, "unauthorized")) return false;
    }
    oweLogout(false);
    return true;
  }

  private signOut(kind: SignOut): void {
    this.cache?.tell({ kind });
    this.leave(kind);
  }

  private async comeBack(user: User, room: string, reopen: (room: string) => boolean): Promise<void> {
    const recent = isRecent();
    if (!recent && !(await this.isStillIn(user))) return;
    this.store.signedIn(user);
    this.store.people.blocked.value = new Set(lastBlocked());
    const cache = this.remember(user);
    const shown = recent ? cache.snapshot(room) : null;
    const show = (open: string): void =>
      batch(() => {
        this.store.rooms.open.value = open && reopen(open) ? open : room;
        this.phase.value = "in";
      });
    if (shown !== null) show(shown);
    const { cursor, open } = await cache.begin(room, recent);
    if (this.cache !== cache) return; // another tab has left
    if (shown === null) show(open);
    this.connection.start(cursor);
  }

  /** Asks the server before anything is shown that was kept. */
  private async isStillIn(user: User): Promise<boolean> {
    try {
      const current = await api.me();
      if (this.phase.peek() === "in") return false; // signed in during a retry
      if (current.id === user.id) return true;
      this.remember(user);
      this.becomeAnother(current);
      return false;
    } catch (e) {
      if (this.phase.peek() === "in") return false;
      if (hasCode(e, "unauthorized")) {
        this.remember(user);
        this.signOut("expired");
      } else {
        this.phase.value = "failed";
      }
      return false;
    }
  }

  private enter(user: User, room?: Room | null): void {
    if (this.phase.peek() === "in") return; // the socket was faster
    batch(() => {
      this.store.signedIn(user);
      void this.remember(user).begin("", false); // unsent text of an earlier session
      if (room) this.store.setRoom(room);
      this.pager.release();
      if (this.wanted) this.store.rooms.open.value = this.wanted;
      this.wanted = "";
      this.phase.value = "in";
    });
    setTimeout(() => this.connection.start()); // once it is drawn
  }

  private remember(user: User): OfflineCache {
    this.cache = new OfflineCache(user, this.store, this.posting, (t) => this.heard(t));
    return this.cache;
  }

  /** Another tab of this account has done something. */
  private heard(t: TabMessage): void {
    switch (t.kind) {
      case "out":
      case "expired":
        return this.leave(t.kind);
      case "draft":
        return this.store.drafts.tell(t.room, t.text);
      case "read":
        return this.store.rooms.markRead(t.room, t.id);
      case "discarded":
        return this.posting.discarded(t.nonce);
    }
  }

  /** The room shows, and there is time for what keeps it. */
  async settle(): Promise<void> {
    await this.cache?.write(() => this.connection.position);
  }

  /** The page may end at any moment. */
  pause(): void {
    if (this.store.connection.peek() === "online") rememberAnswer();
    this.reading.pause();
    this.cache?.hurry();
  }

  private leave(kind: SignOut): void {
    void this.cache?.end(kind);
    this.cache = null;
    this.connection.stop();
    this.posting.clear();
    this.pager.clear();
    this.missing.forget();
    this.store.signedOut();
    this.phase.value = "out";
  }

  // The connection.

  hurry(): void {
    if (owesLogout() && this.phase.peek() === "out") void this.endSession();
    this.connection.hurry();
  }

  state(s: State): void {
    this.store.connection.value = s;
    if (s !== "online") return;
    rememberAnswer();
    this.pager.resume();
    this.posting.resend();
    this.showAgain();
  }

  ended(code: number, reason: string): void {
    if (code === 4002) {
      this.report(words.notUnderstood(reason || String(code)));
      return;
    }
    void this.renew(code === 4009 ? renewals : 0, reason);
  }

  /** A new password ends all sessions but that of a new cookie, which may be a moment behind the end of the old one. */
  private async renew(tries: number, reason: string): Promise<void> {
    for (; tries > 0; tries--) {
      // A 503 says nothing about the cookie: the next connection checks it.
      const reconnect = await api.me().then((user) => user.id === this.store.myId, (e: unknown) => hasCode(e, "unavailable"));
      if (this.phase.peek() !== "in") return;
      if (reconnect) return this.connection.start(this.connection.position);
      await new Promise((later) => setTimeout(later, renewEvery));
    }
    if (this.phase.peek() !== "in") return;
    this.signOut("expired");
    this.report(words.signedOut(reason));
  }

  slowed(): void {
    this.report(words.noWebSockets);
  }

  /** A closed handshake does not say why; an answer to /me does. */
  refused(): void {
    api.me().catch((e: unknown) => {
      if (hasCode(e, "unauthorized") && this.phase.peek() === "in") this.ended(4001, words.sessionEnded);
    });
  }

  notice(n: Notice): void {
    this.pace(() => this.noticed(n));
  }

  private noticed(n: Notice): void {
    if (n.type === "ready" && n.user.id !== this.store.myId) {
      if (this.store.myId) return this.becomeAnother(n.user);
      return batch(() => {
        this.enter(n.user);
        this.take(n);
      });
    }
    this.take(n);
  }

  private take(n: Notice): void {
    if (n.type === "reset" || (n.type === "ready" && !n.resumed)) this.cache?.reset();
    const elsewhere = n.type === "read" && n.user === this.store.myId && n.id > (this.store.rooms.peek(n.room)?.last_read ?? "");
    const open = this.store.rooms.open.peek();
    const left = this.store.rooms.peek(n.type === "member_left" ? n.room : open);
    const lost = n.type === "ready" ? this.reading.lost(n.rooms) : [];
    this.store.apply(n);
    this.pins.apply(n);
    if (left?.role && !this.store.rooms.peek(left.id)) this.tellGone(left, n);
    switch (n.type) {
      case "ready":
        if (!n.resumed) this.missing.forget();
        void this.rooms.loadBlocked().catch((e: unknown) => console.warn(errorText(e)));
        for (const r of n.rooms) if (r.direct) void this.rooms.loadMembers(r.id);
        // Only the server can count what is unread after a marker that it had lost.
        for (const [room, id] of lost) void api.markRead(room, id).then(() => this.rooms.loadRoom(room), () => undefined);
        return;
      case "reset":
        this.missing.forget();
        return this.showAgain();
      case "room_created":
        return void this.rooms.loadRoom(n.id);
      case "member_joined":
        if (n.user === this.store.myId && !this.store.rooms.peek(n.room)?.role) void this.rooms.loadRoom(n.room);
        return;
      case "read":
        // Another window read a part of what is unread: how much is left, the server knows.
        if (elsewhere && this.store.rooms.peek(n.room)?.unread) void this.rooms.loadRoom(n.room);
        return;
      case "message":
        void this.missing.user(n.user);
        this.said(n);
    }
  }

  /** Says why a room is gone that somebody was in, unless they left it themselves. */
  private tellGone(r: Room, n: Notice): void {
    if (n.type === "room_deleted") this.report(words.roomDeleted);
    else if (n.type === "ready") this.report(words.noSuchRoom);
    else if (n.type === "member_left" && n.by && n.by !== this.store.myId) this.report(words.removed(calledOf(r)));
  }

  /** Somebody else has signed in, in another tab: the cookie is theirs now. */
  private becomeAnother(user: User): void {
    this.leave("expired");
    this.enter(user);
  }

  private showAgain(): void {
    const open = this.store.rooms.open.peek();
    if (open) this.rooms.show(open);
  }
}
