/** Returns the delay of a step, counted from 0. It begins at `first`, and doubles up to `longest`. */
export function doublingDelay(step: number, first: number, longest: number): number {
  return Math.min(first * 2 ** step, longest);
}

/** Returns the delay before an attempt, counted from 0. It doubles, and half of it is random, so that clients do not return all at once. */
export function backoff(attempt: number, random: () => number = Math.random): number {
  return doublingDelay(attempt, 500, 30_000) * (0.5 + random() / 2);
}
