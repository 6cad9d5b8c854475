// How a message's text is read. The rules are CommonMark's (spec.commonmark.org), except where they would change what
// people type in a chat. test/text/markdown.test.ts has them as a table.
//
//   **bold**  *italic*  _italic_  ~~struck~~  `code`  [text](https://example.org)  > quote  - item  1. item
//
//   - A line break is one.
//   - Marks begin before a word and end after one: 5*3*2, f*ck and 2**8 + 2**16 have none. Scripts without spaces need
//     none around a mark: **「重要」**です.
//   - A backslash shows, and the mark after it too. Only a pair as in \*so\* hides its backslashes.
//   - A quote needs a space after its >, an item shows the number that was typed, and + begins no list.
//   - Three backticks make a block when another line closes them, wherever in the two lines they stand.
//   - There are no headings, tables, images, HTML, entities, indented code or lines across the page: all that is text.
//   - Web addresses are links, and end before the punctuation of the sentence around them, in any script.
//   - @name in a quote, in code or in an address calls nobody. The server decides by the same rules (engine/mentions_inline.go);
//     engine/testdata/mentions.json is a table that both are tested by.
//
// Why no library: markdown-it and micromark follow CommonMark to the letter, so most of the rules above would be
// extensions of our own to them. The smaller weighs 18 KB by Brotli, ours 4; the first page may have 50 in all.

import { contained } from "../text/isolate.ts";
import { memo } from "../text/memo.ts";
import { parseBlocks } from "./blocks.ts";
import type { Block, Inline } from "./tree.ts";

export const markdown: (body: string) => readonly Block[] = memo(parseBlocks, 500);

/** A body as one line of text, for quotes and notices. */
export const plain: (body: string) => string = memo((body) => contained(cut(oneLine(body))), 500);

/** The same whole, for those who shorten it themselves. */
export function oneLine(body: string): string {
  return flat(markdown(body)).replace(/\s+/g, " ").trim();
}

const plainLength = 200;

function cut(s: string): string {
  const chars = [...s.slice(0, plainLength * 2)];
  return chars.length > plainLength ? `${chars.slice(0, plainLength).join("")}…` : chars.join("");
}

function flat(blocks: readonly Block[]): string {
  return blocks.map(flatBlock).join("\n");
}

function flatBlock(b: Block): string {
  switch (b.kind) {
    case "paragraph":
      return flatInline(b.children);
    case "code":
      return b.text;
    case "quote":
      return flat(b.children);
    case "list":
      return b.items.map((i) => flat(i.children)).join("\n");
  }
}

function flatInline(nodes: readonly Inline[]): string {
  return nodes.map((n) => ("children" in n ? flatInline(n.children) : n.text)).join("");
}
