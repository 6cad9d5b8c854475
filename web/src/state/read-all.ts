import type { ConversationMarker } from "@klatch/client";
import type { ClientCore } from "@klatch/client/core";

const markersPerCall = 500;

/** Moves many markers in one call, which a reload does not end. It returns false offline, and with a node of an earlier version. */
export async function storeMarkers({ api }: ClientCore, markers: ConversationMarker[]): Promise<boolean> {
  const calls: Promise<unknown>[] = [];
  // Browsers let 64 KiB outlive the page.
  for (let i = 0; i < markers.length; i += markersPerCall) calls.push(api.request("POST", "/me/read", { items: markers.slice(i, i + markersPerCall) }, { keepalive: i === 0 }));
  return (await Promise.allSettled(calls)).every((call) => call.status === "fulfilled");
}
