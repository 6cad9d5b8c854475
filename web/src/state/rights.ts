// What the server lets the user do. The page derives no permission from a role: it asks here.
//
// rights-loader.ts requests the rights of the open room, and keeps a copy in localStorage for the next start, which may
// be offline. Until a room's rights are known, the page offers only what any member can do.

import type { Right, Rights } from "@klatch/client";
import type { ChatStore } from "@klatch/client/core";
import { signal } from "@preact/signals";
import { remember, remembered } from "../offline/local-storage.ts";

export interface KnownRights extends Pick<Rights, "alone" | "guests" | "newcomer" | "mention_limit" | "no_uploads" | "members_manage" | "app_mode" | "external_session" | "factor_missing" | "factor_due"> {
  rights: Right[];
  /** When slow mode permits the next post, by `Date.now`. */
  postAt?: number;
  banned?: boolean;
  no_direct_rooms?: boolean;
}

/** By room; "" has the rights outside of rooms. */
export const knownRights = signal<Readonly<Record<string, KnownRights>>>({});

/** A room that is not open, and that the user is writing in. Its rights are kept current too. */
export const answeredRoom = signal("");

let store: ChatStore | undefined;

/** Starts with the stored copy. The rooms of `of` decide what is assumed until the server responds. */
export function restoreRights(of: ChatStore): void {
  store = of;
  knownRights.value = JSON.parse(remembered("rights") ?? "{}") as Record<string, KnownRights>;
}

export function forgetRights(): void {
  knownRights.value = {};
  remember("rights", null);
  remember("alerts", null);
}

export function can(room: string, right: Right): boolean {
  const known = knownRights.value[room];
  if (known) return known.rights.includes(right);
  const r = store?.rooms.get(room);
  if (!r || r.archived) return false;
  return r.role ? ["react", "leave"].includes(right) || (!r.announcement && ["post", "edit_own", "delete_own"].includes(right)) : right === "join";
}

/** Reports whether the user may write in a room, or in a thread of it. */
export const mayWrite = (room: string, root?: string): boolean => can(room, "post") || (Boolean(root) && can(room, "reply"));

export const mayOnServer = (right: "invite" | "moderate" | "administer"): boolean => can("", right);

/** Reports whether the user moderates or administers the server. An older node lists only the second. */
export const isStaff = (): boolean => can("", "moderate") || can("", "administer");

export const isAppMode = (): boolean => knownRights.value[""]?.app_mode === true;

/** A guest sees only their own rooms, and the members of those. */
export const isGuest = (): boolean => store?.me.value?.role === "guest";

export const mayUpload = (): boolean => !knownRights.value[""]?.no_uploads;

/** Reports whether the user is a newcomer, and starts direct rooms only with the staff until the wait ends. */
export const writesOnlyToStaff = (): boolean => knownRights.value[""]?.newcomer?.direct_later === true;

/** Whether to offer new direct rooms. A newcomer who only has to wait keeps the offer, and the server says for how long. */
export const mayOpenDirect = (): boolean => !knownRights.value[""]?.no_direct_rooms || writesOnlyToStaff();

/** The same for other rooms. */
export const mayCreateRoom = (): boolean => can("", "create_room") || knownRights.value[""]?.newcomer?.rooms_later === true;

/** Returns the time, by `Date.now`, until which slow mode made the user wait when the rights were loaded. */
export const postAt = (room: string): number => knownRights.value[room]?.postAt ?? 0;
