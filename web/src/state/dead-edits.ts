// An edit in progress is stored with the drafts, and contains its message's text. It must not outlive the message.

import { hasCode } from "@klatch/client";
import type { ClientCore } from "@klatch/client/core";
import type { Drafts } from "../offline/drafts.ts";

/** Discards the edits of messages that are deleted or have expired, now and from now on. */
export function followDeadEdits({ api, events }: ClientCore, drafts: Drafts): void {
  const discardIf = (isGone: (room: string, id: string) => boolean | Promise<boolean>): void => {
    for (const place of drafts.edited()) {
      const { id } = drafts.edit(place)!;
      void Promise.resolve(isGone(place.split("/")[0]!, id)).then((gone) => gone && drafts.edit(place)?.id === id && drafts.setEdit(place, null));
    }
  };
  // Events are missed before this part loads, and when a connection cannot resume.
  const check = (): void => discardIf((room, id) => api.message(room, id).then((m) => m.deleted === true, (e: unknown) => hasCode(e, "not_found")));
  check();
  for (const type of ["ready", "reset", "room_removed"] as const) events.on(type, check);
  events.on("message_deleted", (n) => discardIf((_, id) => id === n.id));
  events.on("messages_expired", (n) => discardIf((room, id) => room === n.room && id < n.before));
}
