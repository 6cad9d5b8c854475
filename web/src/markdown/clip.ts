// Cuts a body's tree to what a folded message shows. Cutting the text instead would open a spoiler, or break a link.

import { shownLines } from "./lines.ts";
import type { Block, Inline } from "./tree.ts";

const widestLine = 120; // characters

/** Returns the beginning of a body, which fills at least so many lines of text. */
export function clip(body: readonly Block[], lines: number): readonly Block[] {
  let left = lines;
  const take = <T>(all: readonly T[], cut: (part: T) => T): T[] => all.flatMap((part) => (left > 0 ? [cut(part)] : []));

  function inline(n: Inline): Inline {
    if ("children" in n) return { ...n, children: take(n.children, inline) };
    let end = 0;
    for (; end < n.text.length && left > 0; end++) left = n.text[end] === "\n" ? Math.ceil(left) - 1 : left - 1 / widestLine;
    return n.kind === "mention" ? n : { ...n, text: n.text.slice(0, end) };
  }

  function block(b: Block): Block {
    switch (b.kind) {
      case "paragraph":
      case "heading": {
        const children = take(b.children, inline);
        left = Math.ceil(left) - 1;
        return { ...b, children };
      }
      case "quote":
        return { ...b, children: take(b.children, block) };
      case "list":
        return { ...b, items: take(b.items, (item) => ({ ...item, children: take(item.children, block) })) };
      case "table": {
        const rows = b.rows.slice(0, Math.ceil(left / 1.3)); // a row is higher than a line
        left -= rows.length * 1.3;
        return { ...b, rows };
      }
      case "code": // it scrolls, and builds only what shows
        left -= b.text.split("\n", shownLines).length * 0.8;
        return b;
      case "rule":
        left -= 0.4;
        return b;
    }
  }

  return take(body, block);
}
