// All that the first script has of calls. start.tsx loads only if the server has calls or meeting links.

import type { Message, Room, ServerCallChanged } from "@klatch/client";
import { signal } from "@preact/signals";
import type { ComponentChild } from "preact";
import type { Chat } from "../../state/chat.ts";

interface CallSlots {
  head(room: Room): ComponentChild;
  /** Draws a part of a room's row in the sidebar. */
  mark(room: string): ComponentChild;
  /** Draws the end of a call's line. */
  line(message: Message): ComponentChild;
}

export const callSlots = /* @__PURE__ */ signal<CallSlots | undefined>(undefined);

/** "calls" or "meetings", if the server has one of them. */
export const callFeature = /* @__PURE__ */ signal<string | undefined>(undefined);

/** The last frame of each room on the present connection. */
export const announced = /* @__PURE__ */ new Map<string, ServerCallChanged>();

export function keepCallFrames({ client }: Chat): void {
  client.on("ready", (n) => {
    announced.clear();
    callFeature.value = n.features?.find((name) => name === "calls" || name === "meetings");
  });
  client.on("call_changed", (n) => announced.set(n.room, n));
}
