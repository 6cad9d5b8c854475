import { untracked } from "@preact/signals-core";
import type { ClientCore } from "./client-core.ts";
import type { NotificationSettings } from "./protocol/types.ts";
import { createStore, type Store } from "./store.ts";
import { Preferences, type RoomPreference, type SettingsChange } from "./sync/preferences.ts";

export interface PreferencesSnapshot {
  /** The default level and the quiet hours. */
  readonly settings: NotificationSettings;
  /** By room id. Fields at their default are absent. */
  readonly rooms: Readonly<Record<string, RoomPreference>>;
  /** False until the server's values have arrived. */
  readonly loaded: boolean;
}

/** Some fields. null, "default", false or "" removes one. */
type Change<T> = { readonly [K in keyof T]?: T[K] | null | "default" | false | "" };

/** A change shows at once, and is sent when the client is online. If the server refuses it, it is undone and the client emits `error`. */
export interface PreferencesStore extends Store<PreferencesSnapshot> {
  readonly setRoom: (room: string, change: Change<RoomPreference>) => void;
  readonly setSettings: (change: Change<NotificationSettings>) => void;
}

/** The server takes one value for removing each field. Apps may use any of them. */
const removals: Readonly<Record<string, unknown>> = { level: "default", muted: false, readUpTo: "" };

/** Leaves out the fields that are undefined, and replaces each value that removes its field. */
function normalized<T extends object>(change: T, removal: (field: string) => unknown): T {
  const fields = Object.entries(change).filter(([, value]) => value !== undefined);
  return Object.fromEntries(fields.map(([field, value]) => [field, value && value !== "default" ? value : removal(field)])) as T;
}

export function createPreferencesStore(core: ClientCore): PreferencesStore {
  const part = (): Preferences => untracked(() => core.part(Preferences)); // a client that never asks loads nothing
  return {
    ...createStore(() => ({ settings: part().settings.value, rooms: part().rooms.value, loaded: part().loaded.value })),
    setRoom: (room, change) => part().setRoom(untracked(() => core.store.rooms.idOf(room)), normalized(change, (field) => removals[field]) as RoomPreference),
    setSettings: (change) => part().setSettings(normalized(change, () => null) as SettingsChange),
  };
}
