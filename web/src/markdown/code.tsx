// A block of code, with colours once the chunk that knows its language is here.

import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import type { Token } from "./highlight.ts";

type Highlight = (language: string, text: string) => readonly Token[] | null;

const highlight = signal<Highlight | null>(null);
const longest = 20_000; // letters; more would keep the page busy
let asked = false;

/** Asks for the chunk once. Offline it may be asked again. */
function want(): void {
  if (asked) return;
  asked = true;
  import("./highlight.ts").then(
    (part) => (highlight.value = part.highlight),
    () => (asked = false),
  );
}

export function Code({ language, text }: { language: string; text: string }) {
  const known = language !== "" && text.length <= longest;
  useEffect(() => {
    if (known) want();
  }, [known]);
  const tokens = known ? highlight.value?.(language.toLowerCase(), text) : null;
  return (
    <pre tabIndex={0} dir="ltr" data-language={language || undefined}>
      <code>{linesOf(tokens ?? [text]).map(line)}</code>
    </pre>
  );
}

/** Where long lines are broken, what follows is indented like their beginning. */
function line({ indent, tokens }: { indent: string; tokens: Token[] }, i: number): ComponentChildren {
  const style = indent && { "--indent": `${indent.replaceAll("\t", "  ").length}ch` };
  return [i > 0 && "\n", indent, <span class="line" style={style}>{tokens.map(token)}</span>];
}

function token(t: Token): ComponentChildren {
  return typeof t === "string" ? t : <span class={t.kind}>{t.children.map(token)}</span>;
}

/** The lines of a text in colours, each with what it is indented by. */
export function linesOf(tokens: readonly Token[]): { indent: string; tokens: Token[] }[] {
  const lines = [{ indent: "", tokens: [] as Token[] }];
  for (const t of tokens) {
    const parts = typeof t === "string" ? split(t) : linesOf(t.children).map((l) => ({ indent: l.indent, tokens: [{ kind: t.kind, children: l.tokens }] }));
    lines.at(-1)!.tokens.push(...parts[0]!.tokens);
    lines.push(...parts.slice(1));
  }
  return lines;
}

function split(text: string): { indent: string; tokens: Token[] }[] {
  return text.split("\n").map((line, i) => {
    const indent = i > 0 ? /^[ \t]*/.exec(line)![0] : "";
    return { indent, tokens: [line.slice(indent.length)] };
  });
}
