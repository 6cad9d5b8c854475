// What this browser remembers from call to call.

import { signal, type Signal } from "@preact/signals";
import { remember, remembered } from "../../../offline/local-storage.ts";

function stored(key: string): Signal<string> {
  const choice = signal(remembered(key) ?? "");
  choice.subscribe((value) => remember(key, value || null));
  return choice;
}

/** The IDs of devices. "" is the system's default. */
export const chosen = { microphone: stored("call.microphone"), camera: stored("call.camera"), speaker: stored("call.speaker") };

/** "on" or "". */
export const pushToTalk = stored("call.push");
