// Empty space above the loaded rows, into which a fling continues while older messages load.
//
// A room opens with one page, which a fling crosses in a third of a second. Without the space it would stop there on a slow
// device or network. Loading more in advance would cost the server a page for each room that anybody opens. A permanent
// space would leave the Home key and the scrollbar on an empty view.

import type { Scroller } from "./scroller.ts";

const height = 8000; // pixels
const rest = 1000; // milliseconds without scrolling, after which the space is removed

export class FlingSpace {
  /** The type of the last input event in the list. */
  input = "";
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly onRemoved: () => void) {}

  /** Call it for each scroll event. Reports whether it added the space. */
  scrolled(scroller: Scroller, isNeeded: boolean): boolean {
    const adds = isNeeded && !scroller.space && (this.input === "wheel" || this.input === "touchstart");
    if (adds) scroller.setSpace(height);
    this.stop();
    if (!scroller.space) return false;
    this.timer = setTimeout(() => {
      scroller.setSpace(0);
      this.onRemoved();
    }, rest);
    return adds;
  }

  stop(): void {
    clearTimeout(this.timer);
  }
}
