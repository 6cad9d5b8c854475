// The texts of the server's problems. The server sends them in English, so other languages load theirs only when there is a problem.

import { words as page } from "../words.ts";
import type { ProblemWords } from "./catalogue.ts";

const catalogues: Readonly<Record<string, () => Promise<{ words: ProblemWords }>>> = {
  ar: () => import("./ar.ts"),
  de: () => import("./de.ts"),
  es: () => import("./es.ts"),
  fr: () => import("./fr.ts"),
};

/** Returns the texts in the page's language, by the problem's name; none if they cannot be loaded. */
export async function loadProblemWords(): Promise<ProblemWords> {
  return (await catalogues[page.lang]?.().catch(() => undefined))?.words ?? {};
}
