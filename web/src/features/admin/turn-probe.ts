// The part of a test call that goes through TURN. It uses livekit-client, which reads LiveKit's list of servers.

import { allowOnlyTurn, isTurn } from "../calls/turn-only.ts";

/** Returns the TURN servers that LiveKit offers, and whether a connection that may use only them works. */
export async function probeTurn(url: string, cancelled: AbortSignal): Promise<{ servers: string[]; works: boolean }> {
  const livekit = await import("livekit-client");
  livekit.setLogLevel("silent");
  allowOnlyTurn();
  const room = new livekit.Room();
  let servers: string[] = [];
  const works = await new Promise<boolean>((resolve) => {
    cancelled.addEventListener("abort", () => resolve(false));
    room.on("signalConnected", () => {
      servers = room.engine.latestJoinResponse?.iceServers.flatMap(({ urls }) => urls.filter(isTurn)) ?? [];
      if (servers.length === 0) resolve(false);
    });
    room.connect(url, "cookie", { maxRetries: 0, rtcConfig: { iceTransportPolicy: "relay" } }).then(() => resolve(true), () => resolve(false));
  });
  room.disconnect().catch(() => undefined); // LiveKit notices by itself
  return { servers, works };
}
