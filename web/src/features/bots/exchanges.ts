// The user's presses and commands, with what became of them. They live in this tab's memory only.

import { hasCode, ServerError, type BotAnswer } from "@klatch/client";
import { SignalMap, type Part } from "@klatch/client/core";
import { words } from "../../i18n/lazy-words.ts";
import { summary } from "../../markdown/summary.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { isolated } from "../../text/isolate.ts";
import { pressed } from "./slot.ts";

export interface BotRequest {
  /** Where it shows: the id of a message, or the place of a composer. */
  readonly at: string;
  /** The value of the button, or the command as it was typed. */
  readonly what: string;
  readonly botName: string;
  readonly send: () => Promise<BotAnswer>;
}

/** It is waiting while it has neither an answer nor an error. */
export interface Exchange {
  readonly request: BotRequest;
  readonly answer?: string;
  readonly error?: string;
}

export const isWaiting = (x: Exchange): boolean => !x.answer && !x.error;

const mostPlaces = 100;

/** As a part of the client, it ends with its user. */
class Exchanges implements Part {
  readonly byPlace = new SignalMap<readonly Exchange[]>();
  /** The places on screen, once for each view. */
  readonly views: string[] = [];

  apply(): void {
    // No event concerns them.
  }

  clear(): void {
    this.byPlace.clear();
    pressed.clear();
  }

  change(at: string, change: (all: readonly Exchange[]) => Exchange[]): void {
    const all = change(this.byPlace.peek(at) ?? []);
    if (all.length > 0) this.byPlace.set(at, all);
    for (const old of all.length > 0 ? this.byPlace.peekKeys().slice(0, -mostPlaces) : [at]) {
      this.byPlace.delete(old);
      pressed.delete(old);
    }
  }
}

export const exchangesOf = (chat: Chat): Exchanges => chat.client.core.part(Exchanges);

function failureText(e: unknown, botName: string): string {
  const { field, code } = (e instanceof ServerError && e.fields[0]) || {};
  const name = isolated(botName);
  if (hasCode(e, "rate_limited")) return words.botBusy(name);
  if (code === "stale") return words.botOfferChanged;
  if (field === "value" || field === "name" || code === "gone") return words.botOfferEnded;
  if (field === "bot") return code === "failed" ? words.botFailed(name) : words.botSilent(name);
  return field === "text" ? words.tooLong : sentence(errorText(e));
}

/** Sends a request, in place of the finished ones before it. If its place has left the screen, a toast has the result. */
export async function ask(chat: Chat, request: BotRequest): Promise<void> {
  const exchanges = exchangesOf(chat);
  const { closed } = chat.client.core;
  exchanges.change(request.at, (all) => [...all.filter(isWaiting), { request }]);
  const ended: Exchange = await request.send().then(
    ({ body = "" }) => ({ request, answer: body }),
    (e: unknown) => ({ request, error: failureText(e, request.botName) }),
  );
  if (closed.aborted) return;
  const text = ended.answer ? summary({ body: ended.answer }) : ended.error;
  exchanges.change(request.at, (all) => all.flatMap((x) => (x.request !== request ? [x] : isWaiting(ended) ? [] : [ended])));
  if (text && !exchanges.views.includes(request.at)) chat.report(text);
}
