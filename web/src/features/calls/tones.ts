// The tones of a call. A repeated tone is a buffer that loops, because hidden tabs delay timers.

import { ownName } from "../../offline/base-path.ts";

type Note = readonly [start: number, seconds: number, hertz: number];

const sampleRate = 24_000;
const fade = 0.02; // seconds; a sudden edge would click

const tones = {
  ring: { period: 3, gain: 0.2, notes: [0, 0.8].flatMap((at): Note[] => [[at, 0.16, 659], [at + 0.16, 0.16, 784], [at + 0.32, 0.3, 988]]) },
  ringback: { period: 4, gain: 0.06, notes: [[0, 1, 425] as Note] },
  arrival: { period: 0.5, gain: 0.15, notes: [[0, 0.14, 523], [0.14, 0.24, 784]] as Note[] },
};

type Kind = keyof typeof tones;

function synthesize(kind: Kind): AudioBuffer {
  const { period, gain, notes } = tones[kind];
  const buffer = new AudioBuffer({ length: period * sampleRate, sampleRate });
  const samples = buffer.getChannelData(0);
  for (const [start, seconds, hertz] of notes) {
    const wave = Float32Array.from({ length: seconds * sampleRate }, (_, i) => {
      const t = i / sampleRate;
      return gain * Math.min(1, t / fade, (seconds - t) / fade) * Math.sin(2 * Math.PI * hertz * t);
    });
    samples.set(wave, Math.round(start * sampleRate));
  }
  return buffer;
}

/** Plays a tone once. If the tab may not play audio, the tone is dropped and not delayed. */
export function playOnce(kind: Kind): void {
  const audio = new AudioContext();
  const source = new AudioBufferSourceNode(audio, { buffer: synthesize(kind) });
  source.connect(audio.destination);
  source.start();
  setTimeout(() => void audio.close(), 3000);
}

/** Repeats a tone until the returned function is called. Of all tabs that want a tone and may play audio, one does. */
export function playTone(kind: Kind): () => void {
  const audio = new AudioContext();
  const stop = new AbortController();
  const { signal } = stop;
  const play = async (): Promise<void> => {
    if (signal.aborted) return;
    const source = new AudioBufferSourceNode(audio, { buffer: synthesize(kind), loop: true });
    source.connect(audio.destination);
    source.start();
    await new Promise((done) => signal.addEventListener("abort", done));
  };
  // Browsers keep a page silent until it has been used. `resume` waits for that, so a silent tab never takes the lock.
  for (const type of ["click", "keydown"]) addEventListener(type, () => void audio.resume().catch(() => undefined), { signal });
  audio
    .resume()
    .then(() => navigator.locks?.request(ownName("klatch tone"), { signal }, play) ?? play())
    .catch(() => undefined); // it was stopped first
  signal.addEventListener("abort", () => void audio.close());
  return () => stop.abort();
}
