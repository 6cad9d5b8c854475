// Colours for code: a chunk of its own. lowlight is highlight.js with a tree as its result, where highlight.js itself
// and Prism's own highlighting make markup of text.

import bash from "highlight.js/lib/languages/bash";
import diff from "highlight.js/lib/languages/diff";
import go from "highlight.js/lib/languages/go";
import java from "highlight.js/lib/languages/java";
import json from "highlight.js/lib/languages/json";
import python from "highlight.js/lib/languages/python";
import rust from "highlight.js/lib/languages/rust";
import typescript from "highlight.js/lib/languages/typescript";
import xml from "highlight.js/lib/languages/xml";
import yaml from "highlight.js/lib/languages/yaml";
import { createLowlight } from "lowlight";
import { h, type ComponentChildren } from "preact";
import { memo } from "../text/memo.ts";
import { split, type Line } from "./lines.ts";
import { addStyles } from "../ui/styles.ts";
import colours from "./highlight.css?inline";

addStyles(colours);

export type Token = string | { readonly kind: string; readonly children: readonly Token[] };

const lowlight = createLowlight({ bash, diff, go, java, json, python, rust, typescript, xml, yaml });
lowlight.registerAlias({ typescript: ["javascript", "js", "jsx", "ts", "tsx"], cpp: ["c", "h"] });

/** Loads the remaining grammars if a language may be among them. */
export async function loadLanguage(language: string): Promise<void> {
  if (lowlight.registered(language) && !language.endsWith("html")) return; // HTML has CSS in it
  const { cpp, css, sql } = await import("./highlight-more.ts");
  if (!lowlight.registered("sql")) lowlight.register({ cpp, css, sql });
}

type Root = ReturnType<typeof lowlight.highlight>;
type Node = Root["children"][number];

/** A code's tokens, with the classes of highlight.js; null for a language that is not known here. */
export function highlight(language: string, text: string): readonly Token[] | null {
  return lowlight.registered(language) ? tokens(`${language}\n${text}`) : null;
}

const tokens = memo((key): readonly Token[] => {
  const line = key.indexOf("\n");
  return lowlight.highlight(key.slice(0, line), key.slice(line + 1)).children.flatMap(token);
}, 100);

function token(n: Node): Token[] {
  if (n.type === "text") return [n.value];
  if (n.type !== "element") return [];
  const classes = n.properties["className"];
  const kind = Array.isArray(classes) ? classes.join(" ") : "";
  const children = (n.children as Node[]).flatMap(token);
  return kind === "hljs-punctuation" ? children : [{ kind, children }]; // half of JSON's tokens, and without a colour
}

/** The lines of a text in colours, each with what it is indented by. */
export function linesOf(tokens: readonly Token[]): Line<Token>[] {
  const lines = [{ indent: "", tokens: [] as Token[] }];
  for (const t of tokens) {
    const parts = typeof t === "string" ? split(t) : linesOf(t.children).map((l) => ({ indent: l.indent, tokens: [{ kind: t.kind, children: l.tokens }] }));
    lines.at(-1)!.tokens.push(...parts[0]!.tokens);
    lines.push(...parts.slice(1));
  }
  return lines;
}

/** The lines of a code as elements, if its language is known. */
export function highlightedLines(language: string, text: string): Line<ComponentChildren>[] | undefined {
  const found = highlight(language, text);
  return found ? linesOf(found).map((l) => ({ indent: l.indent, tokens: l.tokens.map(element) })) : undefined;
}

function element(t: Token): ComponentChildren {
  return typeof t === "string" ? t : h("span", { class: t.kind }, t.children.map(element));
}
