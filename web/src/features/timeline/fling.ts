// Detects scrolling that is too fast for pages of the usual size.

const minSpeed = 4; // pixels per millisecond
const minDistance = 400; // so that a notch of a wheel is none
const maxPause = 500; // milliseconds; a slow device reports its position that rarely

export class Fling {
  private distance = 0; // of the consecutive fast moves
  private at = -Infinity;

  /** Records a move by the user. Negative pixels lead to older messages. */
  move(pixels: number, now: number): void {
    const pause = now - this.at;
    this.distance = pause < maxPause && Math.abs(pixels) > pause * minSpeed ? this.distance + pixels : 0;
    this.at = now;
  }

  direction(now: number): "older" | "newer" | undefined {
    if (now - this.at >= maxPause || Math.abs(this.distance) < minDistance) return undefined;
    return this.distance < 0 ? "older" : "newer";
  }
}
