// What pages and the service worker leave for each other about calls. It is in a cache: workers have no localStorage.

import { base, ownName } from "./base-path.ts";

const cacheName = ownName("klatch-calls");
const answerLifetime = 45_000;

/** The worker has no catalogues. It uses these until a page has seen that the server has calls. */
const english = { incoming: "Incoming call", answer: "Answer", decline: "Decline", missed: "Missed call", elsewhere: "Call answered or declined elsewhere" };

/** A click on a notification's Answer. It is not in the page's address, because any site could link to that. */
export interface Answer {
  room: string;
  message: string;
  until: number;
}

const write = async (key: string, value: object): Promise<void> => (await caches.open(cacheName)).put(base + key, Response.json(value));
const read = async <T>(key: string): Promise<T | undefined> => (await caches.match(base + key, { cacheName }))?.json();

export const saveRingWords = (words: typeof english): Promise<void> => write("words", words);
export const ringWords = async (): Promise<typeof english> => ({ ...english, ...(await read<object>("words").catch(() => undefined)) });

export const saveAnswer = (room: string, message: string): Promise<void> => write("answer", { room, message, until: Date.now() + answerLifetime } satisfies Answer);

/** Returns the waiting answer, to one page only. */
export async function takeAnswer(): Promise<Answer | undefined> {
  const answer = await read<Answer>("answer");
  return answer && (await (await caches.open(cacheName)).delete(`${base}answer`)) ? answer : undefined;
}
