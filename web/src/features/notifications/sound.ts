// The optional sound of a notification: two soft notes.

import { remember, remembered } from "../../offline/local-storage.ts";

const pause = 2000; // between two sounds
const notes = [660, 880]; // hertz

let audio: AudioContext | undefined;

export const isSoundOn = (): boolean => remembered("sound") !== null;

/** The stored value is the time of the last sound, so that a burst in several tabs has one. */
export function setSound(on: boolean): void {
  remember("sound", on ? "0" : null);
  if (on) play();
}

export function chime(): void {
  // Browsers keep a page silent until it has been used. Another tab may have been.
  if (!isSoundOn() || navigator.userActivation?.hasBeenActive === false || Math.abs(Date.now() - Number(remembered("sound"))) < pause) return;
  remember("sound", String(Date.now()));
  play();
}

function play(): void {
  audio ??= new AudioContext();
  void audio.resume();
  for (const [i, frequency] of notes.entries()) {
    const at = audio.currentTime + i * 0.11;
    const note = new OscillatorNode(audio, { frequency });
    const volume = new GainNode(audio, { gain: 0 });
    volume.gain.setValueAtTime(0, at).linearRampToValueAtTime(0.15, at + 0.01).exponentialRampToValueAtTime(0.001, at + 0.4);
    note.connect(volume).connect(audio.destination);
    note.start(at);
    note.stop(at + 0.4);
    if (i === notes.length - 1) note.onended = () => void audio!.suspend(); // a running context keeps the device awake
  }
}
