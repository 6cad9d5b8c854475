// The words of the administration area, which most people never load. Each language has a file beside this one.

import { words as page } from "../words.ts";
import { en, type AdminWords } from "./en.ts";

const catalogues: Readonly<Record<string, () => Promise<{ words: AdminWords }>>> = {
  ar: () => import("./ar.ts"),
  de: () => import("./de.ts"),
  es: () => import("./es.ts"),
  fr: () => import("./fr.ts"),
};

/** English, until loadAdminWords has resolved. */
export const words: AdminWords = { ...en };

/** Loads the words in the page's language. */
export async function loadAdminWords(): Promise<void> {
  Object.assign(words, (await catalogues[page.lang]?.())?.words);
}
