// All words, for the parts that load on demand. English has theirs in a file that loads with the first of them; other
// languages are one file each.

import type { Words } from "./catalogue.ts";
import { enLazy } from "./en-lazy.ts";
import { words as first } from "./words.ts";

export const words: Words = Object.assign(first, { ...enLazy, ...first });
