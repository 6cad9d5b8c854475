import { signal } from "@preact/signals";
import type { ComponentChild } from "preact";

/** The offer to enable notifications, above the panes. offer.tsx loads later, and fills it. */
export const offer = signal<ComponentChild>(null);

export const Offer = (): ComponentChild => offer.value;
