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

/** A change shows at once, and is sent when the client is online. If the server refuses it, it is undone and the client emits `error`. */
export interface PreferencesStore extends Store<PreferencesSnapshot> {
  readonly setRoom: (room: string, change: RoomPreference) => void;
  readonly setSettings: (change: SettingsChange) => void;
}

export function createPreferencesStore(core: ClientCore): PreferencesStore {
  const part = (): Preferences => untracked(() => core.part(Preferences)); // a client that never asks loads nothing
  return {
    ...createStore(() => ({ settings: part().settings.value, rooms: part().rooms.value, loaded: part().loaded.value })),
    setRoom: (room, change) => part().setRoom(untracked(() => core.store.rooms.idOf(room)), change),
    setSettings: (change) => part().setSettings(change),
  };
}
