// The notification preferences of the account.
//
// Each field is a value of its own, as on the server, so a change never overwrites what another device did to another
// field. The user's changes lie over the server's values until the server has them: they show at once, and survive a
// time offline. Of two changes of one field, the one that reaches the server last wins.

import { batch, computed, signal } from "@preact/signals-core";
import type { ClientCore } from "../client-core.ts";
import type { Part } from "../part.ts";
import { hasCode, isTemporary, retryAfter } from "../protocol/errors.ts";
import type { Notice, NotificationSettings, Preferences as Wire, Room } from "../protocol/types.ts";
import { backoff } from "../transport/backoff.ts";

/** Which messages cause a notification. */
export type Level = NonNullable<NotificationSettings["level"]>;

export interface RoomPreference {
  /** "default" follows the account's level. */
  readonly level?: Level | "default";
  /** A muted room notifies only of followed threads. */
  readonly muted?: boolean;
  /** The user has marked everything after this id as unread; "" removes the mark. */
  readonly readUpTo?: string;
  readonly favorite?: boolean;
  /** Urgent messages pass quiet hours, a pause and a mute. */
  readonly urgent?: boolean;
}

/** A change of the account's settings. null removes a field. */
export type SettingsChange = { readonly [K in keyof NotificationSettings]?: NotificationSettings[K] | null };

/** Values by "ROOM FIELD". The account's settings have the room "". */
export type PreferenceValues = Readonly<Record<string, unknown>>;

type Layer = "stored" | "pending";

const flatten = (room: string, fields: object): PreferenceValues => Object.fromEntries(Object.entries(fields).map(([field, value]) => [`${room} ${field}`, value]));
const split = (key: string): [room: string, field: string] => [key.slice(0, key.lastIndexOf(" ")), key.slice(key.lastIndexOf(" ") + 1)];
const flattenSettings = ({ level, quiet_hours }: NotificationSettings): PreferenceValues => flatten("", { level, quiet_hours });

/** Get it with `core.part(Preferences)`. It loads at each connection from then on. */
export class Preferences implements Part {
  /** The server's values. Set them from a cache to have them before the first connection. */
  readonly stored = signal<PreferenceValues>({});
  /** The changes that the server does not have yet. */
  readonly pending = signal<PreferenceValues>({});
  /** Whether the server's values have arrived for this user. */
  readonly loaded = signal(false);
  private readonly merged = computed(() => {
    const rooms: Record<string, RoomPreference> = {};
    for (const [key, value] of Object.entries({ ...this.stored.value, ...this.pending.value })) {
      const [room, field] = split(key);
      if (value && value !== "default") rooms[room] = { ...rooms[room], [field]: value };
    }
    const settings = (rooms[""] ?? {}) as NotificationSettings;
    delete rooms[""];
    return { rooms, settings };
  });
  /** The preferences by room id. Fields at their default are absent. */
  readonly rooms = computed(() => this.merged.value.rooms);
  readonly settings = computed(() => this.merged.value.settings);
  /** Is called after each change of `stored` or `pending`, except when the client closes. */
  save: ((layer: Layer, values: PreferenceValues) => void) | undefined;
  private stale = true;
  /** While a request is under way: what events have reported since it began, which its response must not undo. */
  private reported: PreferenceValues | null = null;
  private failures = 0;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly core: ClientCore) {
    core.markers.endsMark = (room, id) => this.endPendingMark(room, id);
    core.events.on("status", () => void this.sync());
    void this.sync();
  }

  /** Returns the level that applies to a room, whether or not it is muted. */
  levelOf({ id, direct }: Pick<Room, "id" | "direct">): Level {
    const { level = "mentions" } = this.settings.value;
    return (this.rooms.value[id]?.level as Level | undefined) ?? (direct && level !== "nothing" ? "all" : level);
  }

  /** Changes some fields of a room, by its id. */
  setRoom(room: string, change: RoomPreference): void {
    if (change.readUpTo) this.core.markers.marked(room);
    this.change(flatten(room, change));
  }

  /** Changes the default level or the quiet hours. */
  setSettings(change: SettingsChange): void {
    this.change(flatten("", change));
  }

  apply(n: Notice): void {
    if (n.type === "notification_settings_changed") this.report(flattenSettings(n.settings));
    if (n.type === "room_preferences_changed") this.report(flatten(n.room, n.field === "read_up_to" ? { readUpTo: n.read_up_to } : { [n.field]: n[n.field] }));
    // The server omits the rooms that the user has left, and applies their preferences again on return.
    const joined = n.type === "member_joined" && n.user === this.core.store.myId;
    if (!joined && n.type !== "reset" && (n.type !== "ready" || n.resumed)) return;
    this.stale = true;
    void this.sync();
  }

  clear(): void {
    clearTimeout(this.timer);
    this.stored.value = this.pending.value = {};
    this.loaded.value = false;
    this.stale = true;
    this.reported = null;
  }

  /** Loads what is outdated and sends what is pending, one request at a time. */
  private async sync(): Promise<void> {
    const { core } = this;
    const { closed } = core;
    clearTimeout(this.timer);
    while (!this.reported && core.store.connection.peek() === "online") {
      const key = this.stale ? "" : Object.keys(this.pending.peek())[0];
      if (key === undefined) return;
      const value = this.pending.peek()[key];
      this.stale = false;
      this.reported = {};
      try {
        const values = await (key ? this.send(key, value) : this.fetch());
        if (closed.aborted) return;
        batch(() => {
          this.set("stored", { ...(key ? this.stored.peek() : {}), ...values, ...this.reported });
          this.loaded.value = true;
          this.settle(key, value);
        });
        this.failures = 0;
      } catch (e) {
        if (closed.aborted) return;
        if (!key || isTemporary(e) || hasCode(e, "unauthorized")) {
          this.stale ||= !key;
          this.reported = null;
          this.timer = setTimeout(() => void this.sync(), retryAfter(e) || backoff(this.failures++));
          return;
        }
        this.settle(key, value);
        core.report("preferences", e);
      }
      this.reported = null;
    }
  }

  private async fetch(): Promise<PreferenceValues> {
    const { notifications, rooms } = await this.core.api.request<Wire>("GET", "/me/preferences");
    return Object.assign(flattenSettings(notifications), ...rooms.map(({ room, level, muted, favorite, urgent, read_up_to }) => flatten(room, { level, muted, favorite, urgent, readUpTo: read_up_to })));
  }

  private async send(key: string, value: unknown): Promise<PreferenceValues> {
    const { request } = this.core.api;
    const [room, field] = split(key);
    const stored = this.stored.peek();
    if (room) await request("PATCH", `/rooms/${encodeURIComponent(room)}/preferences`, { [field === "readUpTo" ? "read_up_to" : field]: value });
    else await request("PUT", "/me/preferences/notifications", { level: stored[" level"] ?? undefined, quiet_hours: stored[" quiet_hours"] ?? undefined, [field]: value ?? undefined });
    return { [key]: value };
  }

  private change(values: PreferenceValues): void {
    this.set("pending", { ...this.pending.peek(), ...values });
    void this.sync();
  }

  /** A marker ends the mark that the server has. One that still waits here would outlive it. */
  private endPendingMark(room: string, id: string): void {
    const key = `${room} readUpTo`;
    const mark = this.pending.peek()[key] as string | undefined;
    if (!mark || mark > id) return;
    if (this.reported) this.change({ [key]: "" }); // it may be on its way
    else this.settle(key, mark);
  }

  /** Removes a pending change, unless the user has changed the field again. */
  private settle(key: string, sent: unknown): void {
    const { [key]: value, ...rest } = this.pending.peek();
    if (key && value === sent) this.set("pending", rest);
  }

  private report(values: PreferenceValues): void {
    this.reported &&= { ...this.reported, ...values };
    this.set("stored", { ...this.stored.peek(), ...values });
  }

  private set(layer: Layer, values: PreferenceValues): void {
    this[layer].value = values;
    this.save?.(layer, values);
  }
}
