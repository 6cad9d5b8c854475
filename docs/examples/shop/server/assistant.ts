// A bot that streams a reply to every message in its rooms.

import { setTimeout } from "node:timers/promises";
import { createClient, type Token } from "@klatch/client";

/** Stands in for a language model: the text is canned. */
async function* answer(question: string): AsyncIterable<string> {
  const text =
    `You asked: “${question.slice(0, 100)}” I only have one canned answer, but a language model would stream its own just like this. ` +
    "Sellers ship within two working days, and we hold the payment until the parcel has arrived. " +
    "If an item is not as described, send a photo in the chat of its order within 14 days, and you get your money back.";
  for (const word of text.split(/(?= )/)) {
    yield word;
    await setTimeout(70);
  }
}

export function startAssistant(url: string, token: Token): Promise<void> {
  const bot = createClient({ url, token });
  bot.on("message_complete", (m) => {
    if (m.user === bot.me.getSnapshot()?.id) return;
    bot.markRead(m.room, m.id);
    bot.stream(m.room).pipe(answer(m.body)).catch(console.error);
  });
  return bot.connect();
}
