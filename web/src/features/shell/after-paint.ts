// The parts of the shell that have time until the first frame is painted.

import { effect } from "@preact/signals";
import type { Chat } from "../../state/chat.ts";
import { followCalendar } from "../../text/calendar.ts";
import { guardDoubleClicks } from "../../ui/double-click.ts";
import { callFeature } from "../calls/slot.ts";
import { followAsks } from "../asks/follow.ts";
import { followOutbox } from "../outbox/follow.ts";
import { followPins } from "../pins/pins.ts";
import { followTitle } from "./title.ts";
import { followUpgrades } from "./upgrades.ts";

export { NewVersion } from "./new-version.tsx";
export { preload } from "./preload.ts";

const settleAfter = 1000; // what keeps the page for the next start has time until the room shows

export function start(chat: Chat, loadNotifier: () => void): void {
  followCalendar();
  guardDoubleClicks(document.body);
  followOutbox(chat);
  followPins(chat);
  followAsks(chat);
  followTitle(chat); // the browser draws an SVG icon on the page's own thread
  effect(() => {
    if (callFeature.value && chat.store.connection.value === "online") import("../calls/start.tsx").then((m) => m.startCalls(chat), console.warn);
  });
  chat.failedPosts.subscribe((failed) => {
    if (failed.length > 0) import("../outbox/announce.ts").then((m) => m.announceFailures(chat), console.warn);
  });
  const keepCode = followUpgrades(chat);
  chat.phase.subscribe((phase) => {
    if (phase !== "in") return;
    setTimeout(() => {
      loadNotifier();
      import("../auth/session-ending.tsx").then((m) => m.watchSession(chat), console.warn);
      void chat.settle().catch(console.info).then(keepCode);
    }, settleAfter);
  });
}
