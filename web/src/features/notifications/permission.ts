// Whether this browser can notify, and the request for it.

import { notifying } from "../../state/preferences.ts";

/** "install": iOS has notifications only for a page on the home screen. */
export type Support = "possible" | "blocked" | "install" | "missing";

export function support(): Support {
  if ("Notification" in window) return Notification.permission === "denied" ? "blocked" : "possible";
  const { standalone } = navigator as { standalone?: boolean }; // Safari on a Mac has it too, but no touch screen
  return standalone === false && navigator.maxTouchPoints > 0 && isSecureContext ? "install" : "missing";
}

/** Asks for permission and turns notifications on. Call it directly from a click: browsers refuse otherwise. */
export async function enable(): Promise<void> {
  notifying.value = (await Notification.requestPermission()) === "granted" ? "on" : "off";
}
