// The parts of the client that have nothing to do before the first connection. This chunk loads during the handshake.

import type { Notice, Rights, Room } from "@klatch/client";
import { ActivityLoader, BlockLoader, InboxLoader, Reading, type ClientCore } from "@klatch/client/core";
import { rememberBlocked } from "../offline/last-session.ts";
import { Colleagues } from "./colleagues.ts";
import { followCustomEmoji } from "./custom-emoji.ts";
import { refreshCommunity } from "./community-loader.ts";
import { Personal } from "./personal.ts";
import { roomName } from "./room-text.ts";

export { followCategories } from "./categories-loader.ts";
export { followDeadEdits } from "./dead-edits.ts";
export { followRights } from "./rights-loader.ts";

/** Returns the user's activity, which stays current from now on. */
export function watchActivity(core: ClientCore): ActivityLoader {
  const activity = core.part(ActivityLoader);
  activity.watch();
  return activity;
}

/** Returns what moves the read markers. It reports those of rooms to `moved`. */
export const startReading = (core: ClientCore, moved: Reading["moved"]): Reading => Object.assign(core.part(Reading), { moved });

/** Keeps the user's blocks current from now on, and remembers them for the next start. */
export function followBlocks(core: ClientCore): void {
  core.part(BlockLoader);
  core.store.blocked.subscribe((ids) => void (core.store.myId && rememberBlocked([...ids])));
}

/** Runs after each `ready`. */
export function connected(core: ClientCore): void {
  refreshCommunity();
  core.part(Colleagues).connected();
  void core.part(Personal).connected();
  const direct = core.store.rooms.joined.peek().filter((r) => r.direct);
  core.part(InboxLoader).load(direct.map((r) => r.id)); // their members, presence and markers
  followCustomEmoji(core);
}

/** The words load when they are needed, so they do not delay the first connection. */
const lazyWords = () => import("../i18n/lazy-words.ts");

export const pollingNotice = async (): Promise<string> => (await lazyWords()).words.noWebSockets;

/** Says why a room is gone, unless the user left it. */
export async function reportRemoval(core: ClientCore, room: Room, cause: Notice | undefined, wasOpen: boolean, report: (message: string) => void): Promise<void> {
  const { words } = await lazyWords();
  if (cause?.type === "member_left" && cause.by && cause.by !== core.store.myId) {
    // The event does not tell a ban from a removal. The rights do, unless the room is private.
    const rights = room.private ? null : await core.api.request<Rights>("GET", `/rooms/${room.id}/rights`).catch(() => null);
    report((rights?.banned ? words.bannedFrom : words.removed)(roomName(room)));
  } else if (wasOpen && cause?.type === "room_deleted") report(words.roomDeleted);
  else if (wasOpen && cause?.type === "ready") report(words.noSuchRoom);
}
