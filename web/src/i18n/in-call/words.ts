// The words that only people in a call need. Each language has a file beside this one.

import { words as page } from "../words.ts";
import { en, type CallWords } from "./en.ts";

const catalogues: Readonly<Record<string, () => Promise<{ words: CallWords }>>> = {
  ar: () => import("./ar.ts"),
  de: () => import("./de.ts"),
  es: () => import("./es.ts"),
  fr: () => import("./fr.ts"),
};

/** English, until loadCallWords has resolved. */
export const words: CallWords = { ...en };

/** Loads the words in the page's language. If that fails, the call is in English. */
export async function loadCallWords(): Promise<void> {
  Object.assign(words, (await catalogues[page.lang]?.().catch(() => undefined))?.words);
}
