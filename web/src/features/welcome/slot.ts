import { signal } from "@preact/signals";
import type { ComponentChild } from "preact";

/** What a newcomer sees above their first room. arrival.tsx loads later, and fills it. */
export const welcomeCard = signal<{ user: string; room: string; card: ComponentChild } | null>(null);
