// When what has changed is drawn.
//
// Preact draws as soon as the code that made a change has ended. Thousands of messages that come after an outage would
// be drawn one by one, each for longer than it takes to receive it.

import { options } from "preact";

const longest = 100; // milliseconds: a page in the background has no frames

/**
 * Makes a change that is drawn with the next frame, together with all others until then. A change made otherwise, such
 * as by a key, is still drawn at once, and with it what waits here.
 */
export function withNextFrame(change: () => void): void {
  const before = options.debounceRendering;
  options.debounceRendering = onFrame;
  try {
    change();
  } finally {
    if (before) options.debounceRendering = before;
    else delete options.debounceRendering;
  }
}

/** Calls a function once the next frame is on screen. */
export const afterPaint = (then: () => void): void => onFrame(() => setTimeout(onFrame, 0, then));

function onFrame(draw: () => void): void {
  const now = (): void => {
    cancelAnimationFrame(frame);
    clearTimeout(timer);
    draw();
  };
  const frame = requestAnimationFrame(now);
  const timer = setTimeout(now, longest);
}
