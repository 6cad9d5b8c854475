import type { Participant, Room, Track } from "livekit-client";

/** A participant as the views need them. A video is null until it arrives, and undefined while it is off. */
export interface Peer {
  id: string;
  isLocal: boolean;
  isBlocked: boolean;
  speaking: boolean;
  spokeAt: number;
  muted: boolean;
  canPublish: boolean;
  audio: Track[];
  camera: Track | null | undefined;
  screen_share: Track | null | undefined;
}

/** Lists the user and then the others, in the order of their arrival. */
export function peersOf(room: Room, blocked: ReadonlySet<string>): Peer[] {
  return [room.localParticipant, ...room.remoteParticipants.values()].map((p: Participant) => {
    const isBlocked = blocked.has(p.identity);
    const publications = isBlocked ? [] : [...p.trackPublications.values()];
    const playing = (kind: string, source: string): Track | null | undefined => {
      const found = publications.find((t) => t.kind === kind && t.source === source && !t.isMuted);
      return found && (found.track ?? null);
    };
    const muted = playing("audio", "microphone") === undefined;
    return {
      id: p.identity,
      isLocal: p.isLocal,
      isBlocked,
      speaking: p.isSpeaking && !muted && room.state === "connected",
      spokeAt: isBlocked ? 0 : (p.lastSpokeAt?.getTime() ?? 0),
      muted,
      canPublish: p.permissions?.canPublish ?? true,
      audio: p.isLocal ? [] : publications.flatMap((t) => (t.kind === "audio" && t.track) || []),
      camera: playing("video", "camera"),
      screen_share: playing("video", "screen_share"),
    };
  });
}

/** Subscribes to all audio and to the video of some users, but to nothing of blocked ones. */
export function subscribeTo(room: Room, viewed: ReadonlySet<string>, blocked: ReadonlySet<string>): void {
  for (const p of room.remoteParticipants.values()) {
    for (const publication of p.trackPublications.values()) {
      const desired = !blocked.has(p.identity) && (publication.kind === "audio" || viewed.has(p.identity));
      if (publication.isDesired !== desired) publication.setSubscribed(desired);
    }
  }
}

/** Chooses the user, the latest speakers and then those with a camera. They keep their order, so that tiles rarely move. */
export function foremost(peers: readonly Peer[], limit: number): Peer[] {
  const rank = (p: Peer): number => (p.isLocal ? Infinity : p.spokeAt * (p.speaking ? 2 : 1) + Number(p.camera !== undefined));
  const first = new Set([...peers].sort((a, b) => rank(b) - rank(a)).slice(0, limit));
  return peers.filter((p) => first.has(p));
}
