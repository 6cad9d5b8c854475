import type { ConversationMarker } from "@klatch/client";
import type { ClientCore } from "@klatch/client/core";

const markersPerCall = 500;

/** Stores read markers in batches. The first batch survives a reload. Returns false if a request fails. */
export async function storeMarkers({ api }: ClientCore, markers: ConversationMarker[]): Promise<boolean> {
  const calls: Promise<unknown>[] = [];
  // Browsers let 64 KiB outlive the page.
  for (let i = 0; i < markers.length; i += markersPerCall) calls.push(api.request("POST", "/me/read", { items: markers.slice(i, i + markersPerCall) }, { keepalive: i === 0 }));
  return (await Promise.allSettled(calls)).every((call) => call.status === "fulfilled");
}
