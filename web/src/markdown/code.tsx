// A block of code, with colours once the chunk that knows its language is here.

import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { split, type Line } from "./lines.ts";

type Highlight = (language: string, text: string) => Line<ComponentChildren>[] | undefined;

const highlight = signal<Highlight | null>(null);
const longest = 20_000; // letters; more would keep the page busy
let asked = false;

/** Asks for the chunk once. Offline it may be asked again. */
function want(): void {
  if (asked) return;
  asked = true;
  import("./highlight.ts").then(
    (part) => (highlight.value = part.highlightedLines),
    () => (asked = false),
  );
}

export function Code({ language, text }: { language: string; text: string }) {
  const known = language !== "" && text.length <= longest;
  useEffect(() => {
    if (known) want();
  }, [known]);
  const lines = known ? highlight.value?.(language.toLowerCase(), text) : null;
  return (
    <pre tabIndex={0} dir="ltr" data-language={language || undefined}>
      <code>{(lines ?? split(text)).map(line)}</code>
    </pre>
  );
}

/** Where long lines are broken, what follows is indented like their beginning. */
function line({ indent, tokens }: Line<ComponentChildren>, i: number): ComponentChildren {
  const style = indent && { "--indent": `${indent.replaceAll("\t", "  ").length}ch` };
  return [i > 0 && "\n", indent, <span class="line" style={style}>{tokens}</span>];
}
