import type { Group } from "@klatch/client";
import { signal } from "@preact/signals";

/** The groups of people. colleagues.ts keeps them current. */
export const groups = signal<readonly Group[]>([]);
