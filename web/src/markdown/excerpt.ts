// What a search shows of a message: one line of text around the words that it found.

import { contained } from "../text/isolate.ts";
import { oneLine, spoilerMask } from "./markdown.ts";
import { splitForward } from "./message-link.ts";

export interface Piece {
  readonly text: string;
  readonly found: boolean;
}

// They stand around found words while the text is read as Markdown, which must see letters there: in snake_case the
// underscore begins nothing. Both are letters of Roman inscriptions.
const open = "\ua7f7";
const close = "\ua7fa";

/** A word that was found in the name of an emoji marks the whole emoji. */
const markedShortcode = new RegExp(`(?<!\\w)(:[\\w+-]*)${open}([\\w+-]+)${close}([\\w+-]*:)(?!\\w)`, "g");

const lead = 60; // characters before the first found word
const most = 240;

/** Marks are the parts of the body that were found, in order. The link of a forward is left out. */
export function excerpt(body: string, all: readonly (readonly [number, number])[]): readonly Piece[] {
  const text = splitForward(body)[0].replace(/[\ua7f7\ua7fa]/g, "\ufffd");
  const marks = all.filter(([, end]) => end <= text.length);
  const line = oneLine(text);
  // Marks could undo a spoiler, so the words are found again in what may be shown.
  if (line.includes(spoilerMask)) return shortened(pieces(markAll(line, marks.map((mark) => text.slice(...mark)))));
  let marked = "";
  let at = 0;
  for (const [start, end] of marks) {
    marked += text.slice(at, start) + open + text.slice(start, end) + close;
    at = end;
  }
  marked += text.slice(at);
  const read = pieces(oneLine(marked.replace(markedShortcode, `${open}$1$2$3${close}`)));
  const hidden = marks.length > 0 && !read.some((p) => p.found); // it is in the address of a link
  return shortened(hidden ? pieces(marked.replace(/\s+/g, " ")) : read);
}

function markAll(line: string, found: string[]): string {
  const pattern = [...new Set(found)].map((word) => word.replace(/\W/g, "\\$&")).join("|");
  return pattern ? line.replace(new RegExp(pattern, "g"), `${open}$&${close}`) : line;
}

function pieces(marked: string): Piece[] {
  const [before = "", ...others] = marked.split(open);
  const all = [{ text: before.replaceAll(close, ""), found: false }];
  for (const part of others) {
    const [found = "", ...rest] = part.split(close);
    // Without its end, the mark went on in what is not shown.
    all.push({ text: found, found: rest.length > 0 }, { text: rest.join(""), found: false });
  }
  return all.filter((p) => p.text);
}

function shortened(all: readonly Piece[]): Piece[] {
  const some: Piece[] = [];
  let left = most;
  for (const [i, { text, found }] of all.entries()) {
    const near = i === 0 && !found && all.length > 1 ? ending(text) : text;
    const part = near.length > left ? `${near.slice(0, left).replace(/[\p{Cs}\u200d]+$/u, "")}…` : near;
    some.push({ text: contained(part), found });
    left -= near.length;
    if (left <= 0) break;
  }
  return some;
}

/** The last words of a text, from the beginning of one if there are spaces. */
function ending(text: string): string {
  if (text.length <= lead) return text;
  const end = text.slice(-lead);
  const space = end.indexOf(" ");
  return `…${space >= 0 && space < lead / 2 ? end.slice(space + 1) : end.replace(/^[\p{M}\p{Cs}\u200d]+/u, "")}`;
}
