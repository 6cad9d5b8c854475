// One stay in a call, across any number of connections to LiveKit.
//
// The library resumes lost signalling, and media continues meanwhile. If LiveKit has forgotten the participant, the
// library joins anew. When it gives up or is sent away, this file asks klatch why, and may join with a new Room.

import type { Call } from "@klatch/client";
import { batch, effect, signal, untracked, type ReadonlySignal } from "@preact/signals";
import type { DisconnectReason, Room } from "livekit-client";
import { allowOnlyTurn } from "../turn-only.ts";
import { Capture } from "./capture.ts";
import { peersOf, subscribeTo, type Peer } from "./peers.ts";
import { pushToTalk } from "./preferences.ts";
import { causeOfRequest, causeOfSocket, type Cause, type Input, type Problem } from "./problems.ts";
import { Publisher, type LiveKit } from "./publisher.ts";

export type Status = "connecting" | "connected" | "reconnecting" | "failed";

const manyPeers = 8; // the next one joins muted, and without a sound
const promptHintAfter = 2000;
const mediaTimeout = 15_000;
const reconnectTimeout = 30 * 60_000;
const longSleep = 5 * 60_000; // a hidden tab's timers still run each minute
const removalWindow = 60_000; // a second removal within this time is final

/** A rejoin outlasts these. After a new password, the session's cookie may be a moment late. */
const temporary: readonly Cause[] = ["offline", "session", "websocket", "server", "sockets", "media"];

/** The events after which a Room is read again. */
const changes = [
  "connectionStateChanged", "participantConnected", "participantDisconnected", "participantPermissionsChanged", "activeSpeakersChanged",
  "trackPublished", "trackUnpublished", "trackSubscribed", "trackUnsubscribed", "trackMuted", "trackUnmuted",
  "localTrackPublished", "localTrackUnpublished", "audioPlaybackChanged", "videoPlaybackChanged",
] as const;

const retryDelay = (attempt: number): number => Math.min(attempt * 500, 2000) + Math.random() * 500;

export class CallConnection {
  readonly status = signal<Status>("connecting");
  readonly problem = signal<Problem | undefined>(undefined);
  readonly peers = signal<readonly Peer[]>([]);
  /** Whether the user has left, or the call has failed. */
  readonly isOver = signal(false);
  readonly maySpeak = signal(true);
  readonly autoplayBlocked = signal(false);
  /** Grows whenever somebody joins or returns. */
  readonly arrivals = signal(0);
  readonly capture = new Capture((problem) => (this.problem.value = problem));
  /** Whether the microphone was off when the call failed. */
  endedMuted = false;
  private link: { room: Room; publisher: Publisher } | undefined; // from the start of an attempt
  private established = false; // the attempt has succeeded
  private call: Call | undefined; // as last read
  private connections: readonly string[] = []; // of the other participants
  private refreshing = false;
  private removedAt = -Infinity;
  private lostAt = 0;
  private awakeAt = Date.now();
  private readonly watchdog = setInterval(() => this.checkTimeouts(), 1000);
  private readonly viewed = new Set<string>();
  private readonly stopFollowing: () => void;

  constructor(
    private readonly url: string,
    private readonly readCall: () => Promise<Call>,
    private readonly blockedUsers: ReadonlySignal<ReadonlySet<string>>,
    /** The room's last ended call when this stay began. Every connection names it, so that none enters a later call. */
    public previous?: string,
  ) {
    this.stopFollowing = effect(() => {
      void [this.capture.captured.value, this.capture.turnedOn.microphone.value, blockedUsers.value];
      untracked(() => this.link?.publisher.reconcile());
      this.refreshSoon();
    });
    document.addEventListener("visibilitychange", this.refreshSoon);
  }

  /** Asks for the microphone before it connects. A user who denies it can listen. */
  async start(muted: boolean, notBefore?: Promise<void>): Promise<void> {
    const { microphone } = this.capture.turnedOn;
    microphone.value = !muted && !pushToTalk.peek();
    const livekit = await import("livekit-client").catch(() => undefined);
    if (!livekit?.isBrowserSupported()) return this.endWith(livekit ? "unsupported" : "script");
    livekit.setLogLevel("silent"); // it logs each retry as an error
    allowOnlyTurn();
    await notBefore;
    let cause = await this.askRefusal();
    if (!cause && this.call?.may === "speak" && this.call.participants.length < manyPeers) await this.openMicrophone();
    cause ??= await this.attempt(livekit);
    if (cause) return this.endWith(cause);
    if (this.maySpeak.peek() && microphone.peek()) await this.openMicrophone(); // if the user has unmuted meanwhile
  }

  /** Until a browser may use the microphone it hides its local address, which LiveKit in the same network may need. */
  private async openMicrophone(): Promise<void> {
    if (this.closed || !(this.capture.turnedOn.microphone.peek() || pushToTalk.peek())) return;
    const hint = setTimeout(() => (this.problem.value ??= { cause: "prompt" }), promptHintAfter);
    await this.capture.acquire("microphone");
    clearTimeout(hint);
    if (this.problem.peek()?.cause === "prompt") this.problem.value = undefined;
  }

  turn(input: Input, on: boolean): void {
    if (this.closed || (on && !this.maySpeak.peek())) return;
    if (this.status.peek() === "connecting") {
      if (input === "microphone") this.capture.turnedOn.microphone.value = on;
      return;
    }
    if (on && (this.problem.peek()?.input ?? input) === input) this.problem.value = undefined;
    if (on && this.autoplayBlocked.peek()) this.startPlayback(); // the user has just clicked, and expects to hear the answer
    this.capture.turn(input, on);
  }

  toggle(input: Input): void {
    this.turn(input, !this.capture.turnedOn[input].peek());
  }

  /** Subscribes to a user's video from now on. The library pauses it while no element shows it. */
  viewVideoOf(user: string): void {
    this.viewed.add(user);
    this.refreshSoon();
  }

  /** Needs a click. After a failure autoplayBlocked stays set. */
  startPlayback(): void {
    void Promise.allSettled([this.link?.room.startAudio(), this.link?.room.startVideo()]);
  }

  endWith(cause: Cause): void {
    if (this.closed) return;
    this.endedMuted = !this.capture.turnedOn.microphone.peek();
    batch(() => {
      this.close();
      this.problem.value = { cause };
      this.status.value = "failed";
    });
  }

  close(): void {
    this.isOver.value = true;
    this.stopFollowing();
    clearInterval(this.watchdog);
    document.removeEventListener("visibilitychange", this.refreshSoon);
    this.unlink();
    this.capture.releaseAll();
  }

  private get closed(): boolean {
    return this.isOver.peek();
  }

  private unlink(): void {
    const { link } = this;
    this.link = undefined;
    this.established = false;
    this.peers.value = [];
    link?.publisher.close();
    link?.room.disconnect(this.closed).catch(() => undefined); // LiveKit notices by itself
  }

  private askRefusal(): Promise<Cause | undefined> {
    return this.readCall().then((call) => {
      const { previous = "", may, reason = "forbidden" } = (this.call = call);
      if (previous > (this.previous ??= previous)) return "ended";
      return may === "nothing" ? reason : undefined;
    }, causeOfRequest);
  }

  /** Connects once, and returns why that has failed. */
  private async attempt(livekit: LiveKit): Promise<Cause | undefined> {
    if (this.closed) return undefined;
    const room = this.newRoom(livekit);
    let signalled = false;
    room.on("signalConnected", () => (signalled = true));
    this.link = { room, publisher: new Publisher(livekit, room, this.capture) };
    try {
      // The node replaces the token.
      await room.connect(`${this.url}?previous=${this.previous}`, "cookie", { autoSubscribe: false, maxRetries: 0, peerConnectionTimeout: mediaTimeout });
    } catch {
      this.unlink();
      return this.closed ? undefined : ((await this.askRefusal()) ?? (signalled ? "media" : causeOfSocket(this.url)));
    }
    if (this.closed) return void room.disconnect();
    if (this.status.peek() === "connecting" && room.remoteParticipants.size >= manyPeers) {
      if (this.capture.turnedOn.microphone.peek()) this.problem.value = { cause: "crowded" };
      this.capture.release("microphone");
    }
    this.established = true;
    this.readRoom();
    return undefined;
  }

  private newRoom(livekit: LiveKit): Room {
    const room = new livekit.Room({
      adaptiveStream: { pixelDensity: "screen" },
      dynacast: true,
      stopLocalTrackOnUnpublish: false,
      disconnectOnPageLeave: false, // it would not wait for the answer to beforeunload
      reconnectPolicy: { nextRetryDelayInMs: ({ retryCount }) => retryDelay(retryCount) },
    });
    for (const event of changes) room.on(event, this.refreshSoon);
    room.on("disconnected", (reason) => void (this.link?.room === room && this.rejoin(livekit, reason)));
    return room;
  }

  private async rejoin(livekit: LiveKit, reason: DisconnectReason | undefined): Promise<void> {
    if (reason === livekit.DisconnectReason.DUPLICATE_IDENTITY) return this.endWith("replaced");
    if (!this.established) return; // the attempt fails too
    this.unlink();
    this.noteLoss();
    if (reason === livekit.DisconnectReason.PARTICIPANT_REMOVED) {
      if (Date.now() - this.removedAt < removalWindow) return this.endWith((await this.askRefusal()) ?? "lost");
      this.removedAt = Date.now();
    }
    for (let attempt = 1; !this.closed; attempt++) {
      const cause = (await this.askRefusal()) ?? (await this.attempt(livekit));
      if (!cause) return;
      if (!temporary.includes(cause)) return this.endWith(cause);
      await new Promise((resolve) => setTimeout(resolve, retryDelay(attempt)));
    }
  }

  /** A computer that wakes up hours later must not rejoin with an open microphone, or ring somebody. */
  private checkTimeouts(): void {
    const now = Date.now();
    if (now - this.awakeAt > longSleep || (this.status.peek() === "reconnecting" && now - this.lostAt > reconnectTimeout)) this.endWith("lost");
    this.awakeAt = now;
  }

  private noteLoss(): void {
    if (this.status.peek() !== "reconnecting") this.lostAt = Date.now();
    this.status.value = "reconnecting";
  }

  /** One message of LiveKit can cause an event for each participant. */
  private readonly refreshSoon = (): void => {
    if (this.refreshing) return;
    this.refreshing = true;
    queueMicrotask(() => {
      this.refreshing = false;
      this.readRoom();
    });
  };

  private readRoom(): void {
    if (!this.link || !this.established) return;
    const { room, publisher } = this.link;
    batch(() => {
      this.peers.value = peersOf(room, this.blockedUsers.peek());
      this.autoplayBlocked.value = !room.canPlaybackAudio || !room.canPlaybackVideo;
      const connections = [...room.remoteParticipants.values()].map((p) => p.sid);
      if (connections.length < manyPeers && connections.some((sid) => !this.connections.includes(sid))) this.arrivals.value++;
      this.connections = connections;
      if (room.state !== "connected") return this.noteLoss();
      this.status.value = "connected";
      void this.applyPermission(room.localParticipant.permissions?.canPublish ?? true);
      subscribeTo(room, this.viewed, this.blockedUsers.peek());
      publisher.releaseUnpublished();
      publisher.reconcile();
    });
  }

  private async applyPermission(canPublish: boolean): Promise<void> {
    if (canPublish === this.maySpeak.peek()) return;
    this.maySpeak.value = canPublish;
    this.problem.value = canPublish ? { cause: "allowed" } : undefined;
    if (canPublish) return;
    this.capture.releaseAll();
    const call = await this.readCall().catch(() => undefined);
    if (!this.closed && !this.maySpeak.peek()) this.problem.value = { cause: call?.reason ?? "muted" };
  }
}
