import type { LocalTrack, Room, Track } from "livekit-client";
import type { Capture } from "./capture.ts";
import type { Input } from "./problems.ts";

export type LiveKit = typeof import("livekit-client");

interface Outgoing {
  track: LocalTrack;
  input: Input;
  published: boolean;
}

/** Sends what is captured through one connection. */
export class Publisher {
  private readonly outgoing = new Map<MediaStreamTrack, Outgoing>();
  private closed = false;

  constructor(
    private readonly livekit: LiveKit,
    private readonly room: Room,
    private readonly capture: Capture,
  ) {}

  /**
   * Muting and stopping apply at once. Publishing and unpublishing wait for signalling: their negotiation would time
   * out without it, and the library would then close the peer connection, which still carries the call.
   */
  reconcile(): void {
    const captured = this.capture.captured.peek();
    const signalling = this.room.state === "connected";
    for (const [media, { track, input }] of this.outgoing) {
      if (captured.has(media)) {
        void this.applyMute(track, input);
        continue;
      }
      track.stop();
      if (!signalling) continue;
      this.outgoing.delete(media);
      this.room.localParticipant.unpublishTrack(track).catch(() => undefined); // the library reconnects
    }
    if (!signalling) return;
    for (const [media, input] of captured) if (!this.outgoing.has(media)) void this.publish(media, input);
  }

  /** Turns off what the server has unpublished, as for a moderator's mute that was lifted during a reconnect. */
  releaseUnpublished(): void {
    for (const [media, { track, input, published }] of this.outgoing) {
      const gone = published && !this.room.localParticipant.getTrackPublication(track.source);
      if (gone && this.capture.captured.peek().has(media)) this.capture.release(input);
    }
  }

  /** Leaves the captured tracks to the next connection. */
  close(): void {
    this.closed = true;
    for (const [media, { track }] of this.outgoing) {
      if (track.mediaStreamTrack !== media) track.stop(); // the library has opened another device itself
    }
  }

  private async applyMute(track: LocalTrack, input: Input): Promise<void> {
    if (input === "microphone") await (this.capture.turnedOn.microphone.peek() ? track.unmute() : track.mute());
    else if (!document.hidden) track.mediaStreamTrack.enabled = true; // the library disables a phone's camera in the background
  }

  private async publish(media: MediaStreamTrack, input: Input): Promise<void> {
    const audio = media.kind === "audio";
    const track = new (audio ? this.livekit.LocalAudioTrack : this.livekit.LocalVideoTrack)(media);
    track.source = (audio && input === "screen_share" ? "screen_share_audio" : input) as Track.Source;
    const outgoing = { track, input, published: false };
    const isWanted = (): boolean => !this.closed && this.capture.captured.peek().has(media);
    this.outgoing.set(media, outgoing);
    try {
      await this.applyMute(track, input);
      if (!isWanted()) return;
      if (media.readyState === "ended") return this.capture.giveUp(input, "unpublished");
      const { isMuted } = track;
      await this.room.localParticipant.publishTrack(track);
      if (track.isMuted !== isMuted) track.emit(isMuted ? "unmuted" : "muted", track); // the library signals no change while it publishes
      outgoing.published = true;
    } catch {
      if (!isWanted()) return;
      if (this.room.state === "connected") this.capture.giveUp(input, "unpublished");
      else this.outgoing.delete(media); // again after the reconnect
    }
  }
}
