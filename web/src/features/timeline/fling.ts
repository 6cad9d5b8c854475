// Detects scrolling that is too fast for pages of the usual size.

const minSpeed = 4; // pixels per millisecond
const minDistance = 400; // so that a notch of a wheel is none
const maxPause = 1000; // milliseconds; a slow device reports its position that rarely
const longFrame = 50; // milliseconds

export class Fling {
  private distance = 0; // of the consecutive fast moves
  private at = -Infinity;
  private wasFast = false;

  /** Records a move by the user. Negative pixels lead to older messages. */
  move(pixels: number, now: number): void {
    const pause = now - this.at;
    const isFast = Math.abs(pixels) > pause * minSpeed;
    // After a long frame, the browser may report a position from the start of that frame. The next move makes up for it.
    const isLate = this.wasFast && pause > longFrame && pixels * this.distance > 0;
    this.distance = pause < maxPause && (isFast || isLate) ? this.distance + pixels : 0;
    this.wasFast = isFast;
    this.at = now;
  }

  direction(now: number): "older" | "newer" | undefined {
    if (now - this.at >= maxPause || Math.abs(this.distance) < minDistance) return undefined;
    return this.distance < 0 ? "older" : "newer";
  }
}
