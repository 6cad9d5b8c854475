// The part of livekit-client that a call uses. Tests change a Room, and emit its events.

import { EventEmitter } from "node:events";
import { vi } from "vitest";

export const DisconnectReason = { CLIENT_INITIATED: 1, DUPLICATE_IDENTITY: 2, SERVER_SHUTDOWN: 3, PARTICIPANT_REMOVED: 4 };
export const isBrowserSupported = (): boolean => true;
export const setLogLevel = vi.fn();

class LocalTrack {
  source = "";
  isMuted = false;
  constructor(readonly mediaStreamTrack: MediaStreamTrack) {}
  mute = async () => void (this.isMuted = true);
  unmute = async () => void (this.isMuted = false);
  stop = () => this.mediaStreamTrack.stop();
}
export { LocalTrack as LocalAudioTrack, LocalTrack as LocalVideoTrack };

class RemotePublication {
  isDesired = false;
  constructor(readonly kind: string, readonly source: string) {}
  setSubscribed = (desired: boolean) => void (this.isDesired = desired);
}

export const rooms: Room[] = [];
/** Runs during each connect, which it may delay or fail. */
export const connecting = vi.fn<(room: Room) => unknown>();

export class Room extends EventEmitter {
  state = "connecting";
  canPlaybackAudio = true;
  canPlaybackVideo = true;
  readonly published = new Map<string, LocalTrack>();
  readonly remoteParticipants = new Map<string, { sid: string; identity: string; trackPublications: Map<string, RemotePublication> }>();
  readonly localParticipant = {
    identity: "me",
    isLocal: true,
    permissions: { canPublish: true },
    trackPublications: this.published,
    getTrackPublication: (source: string) => this.published.get(source),
    publishTrack: async (track: LocalTrack) => this.published.set(track.source, track),
    unpublishTrack: async (track: LocalTrack) => this.published.delete(track.source),
  };

  async connect(): Promise<void> {
    rooms.push(this);
    await connecting(this);
    this.enter("connected");
  }

  disconnect = async () => this.drop(DisconnectReason.CLIENT_INITIATED);
  startVideo = async () => undefined;
  startAudio = async () => this.emit("audioPlaybackChanged", (this.canPlaybackAudio = true));

  enter(state: string): void {
    this.emit("connectionStateChanged", (this.state = state));
  }

  drop(reason: number): void {
    this.enter("disconnected");
    this.emit("disconnected", reason);
  }

  add(identity: string): void {
    const publications = [new RemotePublication("audio", "microphone"), new RemotePublication("video", "camera")];
    this.remoteParticipants.set(identity, { sid: identity, identity, trackPublications: new Map(publications.map((p) => [p.source, p])) });
    this.emit("participantConnected");
  }

  remove(identity: string, reason: number): void {
    this.remoteParticipants.delete(identity);
    this.emit("participantDisconnected", { identity }, reason);
  }

  /** Counts the subscriptions to a source. */
  subscribed(source: string): number {
    return [...this.remoteParticipants.values()].filter((p) => p.trackPublications.get(source)!.isDesired).length;
  }
}
