// A server has only its own build. So a client fetches the code that it may need later, while the server still has it.

import { words } from "../i18n/words.ts";
import { isCommon } from "./build.ts";

/** Put here by chunks.ts. */
declare const __CHUNKS__: string[];

const fetched = new Set<string>();

/** Fetches chunks into the browser's HTTP cache, and into `cache`. After a failure, the next call continues. */
export async function prefetch(wanted = (name: string) => isCommon(name, words.lang), cache?: Cache): Promise<void> {
  for (const name of __CHUNKS__) {
    if (!wanted(name) || fetched.has(name)) continue;
    const response = await fetch(new URL(name, import.meta.url), { priority: "low" });
    if (!response.ok) throw new Error(`${name}: ${response.status}`);
    await (cache ? cache.put(response.url, response) : response.arrayBuffer());
    fetched.add(name);
  }
}
