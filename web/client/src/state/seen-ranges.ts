// Runs of messages that the user has seen beyond their read marker.

import type { SeenRange } from "../protocol/types.ts";

const maxRanges = 32; // as on the server

export const contains = (ranges: readonly SeenRange[], id: string): boolean => ranges.some((r) => r.after < id && id <= r.through);

/** Returns the newest ranges in order, and joins those that touch. */
export function joined(ranges: readonly SeenRange[]): SeenRange[] {
  const all: SeenRange[] = [];
  for (const r of [...ranges].sort((a, b) => (a.after < b.after ? -1 : 1))) {
    const last = all.at(-1);
    if (!last || last.through < r.after) all.push({ ...r });
    else Object.assign(last, { through: latest(last.through, r.through), count: Math.max(last.count, r.count) });
  }
  return all.slice(-maxRanges);
}

/** Moves a marker to the end of the joined range that it touches. */
export const advanced = (marker: string, ranges: readonly SeenRange[]): string => latest(marker, ranges.findLast((r) => r.after <= marker)?.through);

export const latest = (...ids: (string | undefined)[]): string => ids.reduce<string>((a, b = "") => (b > a ? b : a), "");
