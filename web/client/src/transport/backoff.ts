const first = 500;
const longest = 30_000;

/** Returns the delay before an attempt, counted from 0. It doubles, and half of it is random, so that clients do not return all at once. */
export function backoff(attempt: number, random: () => number = Math.random): number {
  const most = Math.min(longest, first * 2 ** Math.min(attempt, 16));
  return most * (0.5 + random() / 2);
}
