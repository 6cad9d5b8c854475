// The parts of a row that are in the second script. Some add to its height, so they load before the row shows.

import type { Message } from "@klatch/client";
import { lazy } from "../../ui/lazy.tsx";
import { hasAskCard } from "../asks/has-card.ts";
import { hasButtons } from "../bots/slot.ts";
import { ballotOf } from "../polls/ballot.ts";
import type { SummaryProps } from "../threads/summary.tsx";

export const Summary = /* @__PURE__ */ lazy<SummaryProps>(async () => (await import("../threads/summary.tsx")).Summary);
export const Cards = /* @__PURE__ */ lazy(async () => (await import("../cards/cards.tsx")).Cards);
export const EventText = lazy(async () => (await import("./event-text.tsx")).EventText);
export const Buttons = lazy(async () => (await import("../composer/extras.ts")).Buttons);
export const StopButton = lazy<{ message: Message }>(async () => (await import("./stop-button.tsx")).StopButton);

export const hasCards = (m: Message): boolean => m.stream !== "open" && (/:\/\/|www\./.test(m.body) || ballotOf(m) !== undefined || hasAskCard(m));

/** Reports whether a row may grow when these parts arrive. */
export const needsRowParts = (m: Message): boolean => Boolean(hasCards(m) || hasButtons(m)) || m.stream === "open";

export const loadRowParts = (): Promise<unknown> => Promise.all([Buttons.load(), StopButton.load(), !import.meta.env.WIDGET && Cards.load()]);
