// The parts of the client that have nothing to do before the first connection. This chunk loads during the handshake.

import { ActivityLoader, InboxLoader, type ClientCore } from "@klatch/client/core";
import { followCustomEmoji } from "./custom-emoji.ts";
import { refreshCommunity } from "./community-loader.ts";

export { followRights } from "./rights-loader.ts";

/** Returns the user's activity, which stays current from now on. */
export function watchActivity(core: ClientCore): ActivityLoader {
  const activity = core.part(ActivityLoader);
  activity.watch();
  return activity;
}

/** Runs after each `ready`. */
export function connected(core: ClientCore): void {
  refreshCommunity();
  const direct = core.store.rooms.joined.peek().filter((r) => r.direct);
  core.part(InboxLoader).load(direct.map((r) => r.id)); // their members, presence and markers
  followCustomEmoji(core);
}
