import { batch, signal } from "@preact/signals";
import { chosen } from "./preferences.ts";
import { causeOfCapture, obstacleTo, type Input, type InputCause, type Problem } from "./problems.ts";

const inputs = ["microphone", "camera", "screen_share"] as const;
const shortestLife = 1000; // a replacement that ends sooner is not replaced again

/**
 * Owns the user's microphone, camera and screen. They outlive a connection, so a rejoin shows no prompt and changes
 * nothing. A muted microphone stays open: it then starts at once, and a Bluetooth headset keeps its mode.
 */
export class Capture {
  /** What the user has turned on, including inputs whose prompt is still open. */
  readonly turnedOn = { microphone: signal(false), camera: signal(false), screen_share: signal(false) };
  readonly captured = signal<ReadonlyMap<MediaStreamTrack, Input>>(new Map());
  private readonly requests = new Map<Input, symbol>(); // pending or granted

  constructor(private readonly onProblem: (problem: Problem) => void) {}

  turn(input: Input, on: boolean): void {
    this.turnedOn[input].value = on;
    if (on) void this.acquire(input);
    else if (input !== "microphone") this.release(input);
  }

  /** Opens an input without turning it on. */
  async acquire(input: Input, replacement = false): Promise<void> {
    if (this.requests.has(input)) return;
    const request = Symbol();
    this.requests.set(input, request);
    const isWanted = (): boolean => this.requests.get(input) === request;
    const result = obstacleTo(input) ?? (await openInput(input, isWanted).catch(causeOfCapture));
    if (typeof result === "string") return isWanted() ? this.giveUp(input, result) : undefined;
    const tracks = result.getTracks();
    if (!isWanted()) return tracks.forEach((track) => track.stop());
    const openedAt = Date.now();
    const ended = (): void => {
      if (input === "screen_share") this.release(input);
      else if (replacement && Date.now() - openedAt < shortestLife) this.giveUp(input, "occupied");
      else this.reacquire(input);
    };
    for (const track of tracks) track.addEventListener("ended", ended);
    this.captured.value = new Map([...this.captured.peek(), ...tracks.map((track) => [track, input] as const)]);
  }

  /** Moves an open input to the chosen device, or else to the default one. */
  reacquire(input: Input): void {
    if (!this.requests.has(input)) return;
    this.stopTracks(input); // first, because a phone opens one camera at a time
    void this.acquire(input, true);
  }

  release(input: Input): void {
    batch(() => {
      this.turnedOn[input].value = false;
      this.stopTracks(input);
    });
  }

  releaseAll(): void {
    batch(() => inputs.forEach((input) => this.release(input)));
  }

  giveUp(input: Input, cause: InputCause): void {
    this.release(input);
    const cancelled = input === "screen_share" && cause === "denied"; // the user has closed the picker
    if (!cancelled) this.onProblem({ input, cause });
  }

  private stopTracks(input: Input): void {
    this.requests.delete(input);
    const all = [...this.captured.peek()];
    for (const [track, from] of all) if (from === input) track.stop();
    this.captured.value = new Map(all.filter(([, from]) => from !== input));
  }
}

async function openInput(input: Input, isWanted: () => boolean): Promise<MediaStream> {
  const devices = navigator.mediaDevices;
  if (input === "screen_share") {
    // The system's audio would include the call itself.
    const options = { video: { width: { max: 2560 }, height: { max: 1440 }, frameRate: 15 }, audio: true, systemAudio: "exclude" };
    return devices.getDisplayMedia(options);
  }
  const openDevice = (device: MediaTrackConstraints): Promise<MediaStream> =>
    input === "camera"
      ? devices.getUserMedia({ video: { width: 1280, height: 720, facingMode: "user", ...device } })
      : devices.getUserMedia({ audio: { echoCancellation: true, noiseSuppression: true, autoGainControl: true, channelCount: 1, ...device } });
  const exact = chosen[input].peek();
  if (!exact) return openDevice({});
  return openDevice({ deviceId: { exact } }).catch((e: unknown) => (causeOfCapture(e) === "missing" && isWanted() ? openDevice({}) : Promise.reject(e)));
}
