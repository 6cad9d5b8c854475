// Estimates a row's height from its message, so that a list of tall rows builds only the few that fill it.

import type { Message } from "@klatch/client";
import { shownLines } from "../../markdown/lines.ts";

const lineHeight = 22;
const lineLength = 110;
const foldedHeight = 600;
const known = new WeakMap<Message, number>();

/** Returns by how many pixels a message is higher than one of a single line. */
export function extraHeight(m: Message): number {
  let height = known.get(m);
  if (height === undefined) {
    const text = (linesIn(m.body) - 1) * lineHeight;
    const files = m.attachments?.some((f) => f.preview) ? 160 : (m.attachments?.length ?? 0) * 50;
    known.set(m, (height = (m.stream ? text : Math.min(text, foldedHeight)) + files));
  }
  return height;
}

function linesIn(body: string): number {
  let lines = 0;
  for (const [i, part] of body.split("```").entries()) {
    if (i % 2 === 1) lines += part.split("\n", shownLines).length;
    else for (const line of part.split("\n")) lines += Math.ceil(line.length / lineLength);
  }
  return Math.max(lines, 1);
}
