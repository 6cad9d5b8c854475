import { effect, untracked } from "@preact/signals-core";
import { ClientCore, type ClientOptions } from "./client-core.ts";
import type { ClientEvents } from "./events.ts";
import type { Attachment, Member, Message, MessageChange, Room, Status, User } from "./protocol/types.ts";
import type { Typists } from "./state/typing.ts";
import { createStore, type Store } from "./store.ts";
import type { Draft } from "./sync/send-queue.ts";
import { createTimelineStore, type TimelineStore } from "./timeline-store.ts";
import type { Api } from "./transport/api.ts";
import type { ConnectionStatus } from "./transport/connection.ts";
import type { UploadOptions } from "./transport/upload.ts";

const typingInterval = 3000;

type MessageRef = Pick<Message, "room" | "id">;

/** Creates a client, and connects it unless `autoConnect` is false. Use one for each user. */
export const createClient = (options: ClientOptions): Client => new Client(options);

/**
 * One user's connection to klatch, and what it knows. It reconnects and resumes by itself.
 * Methods that return a store return the same one for the same argument, so they may be called while rendering.
 */
export class Client {
  /** Typed REST calls. */
  readonly api: Api;
  /** The state as signals, the loaders, and the hooks for persistence. Their types are in "@klatch/client/core". */
  readonly core: ClientCore;
  readonly status: Store<ConnectionStatus>;
  /** The user; null until the first connection. */
  readonly me: Store<User | null>;
  /** All rooms of the user, with live `unread` and `mentions`. */
  readonly rooms: Store<readonly Room[]>;
  /** The sum of the rooms' `unread`. Each room counts up to 100. */
  readonly unread: Store<number>;
  private readonly stores = new Map<string, unknown>();
  private typed = { room: "", at: 0 };

  constructor(options: ClientOptions) {
    const { api, store } = (this.core = new ClientCore(options));
    this.api = api;
    this.status = createStore(() => store.connection.value);
    this.me = createStore(() => store.me.value);
    this.rooms = createStore(() => store.rooms.joined.value);
    this.unread = createStore(() => store.rooms.joined.value.reduce((sum, r) => sum + r.unread, 0));
    if (options.autoConnect ?? true) void this.connect();
  }

  /**
   * Connects if necessary, and resolves when the client is online. It keeps trying while the server cannot be reached,
   * and rejects only if the server refuses the token or the client is closed.
   */
  connect(): Promise<void> {
    return this.core.connect();
  }

  /** Disconnects, and forgets the user's data and unsent messages. Listeners and stores stay valid for a later `connect`. */
  close(): void {
    this.core.close();
  }

  /**
   * Calls a listener for each event of a type, after the stores have applied it. Returns a function that removes it.
   * Missed events follow a reconnect. Each `message` is emitted once, also the user's own; other events may repeat.
   */
  on<K extends keyof ClientEvents>(type: K, listener: (event: ClientEvents[K]) => void): () => void {
    return this.core.events.on(type, listener);
  }

  /** One room of the user, by its id. */
  room(id: string): Store<Room | undefined> {
    return this.cached(`room ${id}`, () => createStore(() => this.core.store.rooms.get(id)));
  }

  /** The messages of a room, by its id. */
  timeline(room: string): TimelineStore {
    return this.cached(`timeline ${room}`, () => createTimelineStore(this.core, room));
  }

  /** The other users who are typing in a room. */
  typing(room: string): Store<Typists> {
    return this.cached(`typing ${room}`, () => createStore(() => this.core.store.typing.of(room)));
  }

  /** The members of a room: all of up to 250, and else the first 200. */
  members(room: string): Store<readonly Member[]> {
    const { store, members } = this.core;
    return this.cached(`members ${room}`, () => this.loaded(() => store.people.members.get(room) ?? [], () => members.load(room)));
  }

  /** A user, by their id. */
  user(id: string): Store<User | undefined> {
    const { store, lookup } = this.core;
    return this.cached(`user ${id}`, () => this.loaded(() => store.people.users.get(id), () => lookup.user(id)));
  }

  /** A user's presence. It is known for partners in the inbox, for loaded members, and after it has changed. */
  presence(user: string): Store<Status | undefined> {
    return this.cached(`presence ${user}`, () => createStore(() => this.core.store.people.presence.get(user)));
  }

  /**
   * A URL for `src` or `href`, from the `url` or `preview` of an attachment, or an `avatar`. With a token it is signed,
   * so it works from any origin; it is undefined until then, and replaced before it expires.
   */
  fileUrl(path = ""): Store<string | undefined> {
    const { files } = this.core;
    return this.cached(`file ${path}`, () => createStore(() => files.get(path), () => files.watch(path)));
  }

  /**
   * Posts a message. It appears in the timeline at once, and is sent exactly once and in order, however long the client
   * is offline or rate limited. The promise resolves when it is stored. If the server refuses it, the promise rejects
   * and the message stays with the status "failed". You may ignore the promise.
   */
  send(room: string, message: string | Draft): Promise<Message> {
    const { store, outbox } = this.core;
    this.typed.at = 0;
    return outbox.send(store.rooms.idOf(room), typeof message === "string" ? { body: message } : message);
  }

  /** Sends a failed message again, by its `key`. */
  retry(key: string): void {
    this.core.outbox.retry(key);
  }

  /** Removes a failed or pending message, by its `key`. */
  discard(key: string): void {
    this.core.outbox.discard(key);
  }

  /** Changes one of the user's messages. */
  async edit({ room, id }: MessageRef, change: string | MessageChange): Promise<Message> {
    const m = await this.api.editMessage(room, id, typeof change === "string" ? { body: change } : change);
    if (m.edited_at) this.core.store.messageEdited({ ...m, edited_at: m.edited_at });
    return m;
  }

  /** Deletes one of the user's messages or, as a moderator, any. */
  async delete({ room, id }: MessageRef): Promise<void> {
    await this.api.deleteMessage(room, id);
    this.core.store.messageDeleted(room, id);
  }

  /** Adds the user's reaction to a message, or removes it if it is there. */
  toggleReaction(m: MessageRef & Pick<Message, "reactions">, emoji: string): Promise<void> {
    const plain = (e: string): string => e.replaceAll("\ufe0f", ""); // the server ignores variation selectors
    return this.api.react(m.room, m.id, emoji, !m.reactions?.some((r) => r.me && plain(r.emoji) === plain(emoji)));
  }

  /**
   * Marks a room as read up to a message, by default its newest. It may be called as often as you like, also offline.
   * Reports whether the marker moved.
   */
  markRead(room: string, id = this.core.store.rooms.peek(room)?.last?.id ?? ""): boolean {
    return this.core.markers.mark(room, id);
  }

  /** Tells a room that the user is typing. Call it for every key: it sends at most one event in 3 seconds. */
  sendTyping(room: string): void {
    if (room === this.typed.room && Date.now() - this.typed.at < typingInterval) return;
    this.typed = { room, at: Date.now() };
    this.core.connection.send({ type: "typing", room });
  }

  /** Uploads a file for the `attachments` of `send`. It continues after a lost connection, for up to an hour. */
  async upload(file: Blob, options: UploadOptions = {}): Promise<Attachment> {
    return (await import("./transport/upload.ts")).upload(this.core.http, file, options);
  }

  private cached<T>(key: string, create: () => T): T {
    if (!this.stores.has(key)) this.stores.set(key, create());
    return this.stores.get(key) as T;
  }

  /** Returns a store that loads its data at the first listener, and again after each reconnect. */
  private loaded<T>(read: () => T, load: () => Promise<void>): Store<T> {
    const { connection } = this.core.store;
    return createStore(read, () => effect(() => void (connection.value === "online" && untracked(load))));
  }
}
