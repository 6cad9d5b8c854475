/** A line of code. `indent` is its leading white space. */
export interface Line<T> {
  indent: string;
  tokens: T[];
}

export function split(text: string): Line<string>[] {
  return text.split("\n").map((line, i) => {
    const indent = i > 0 ? /^[ \t]*/.exec(line)![0] : "";
    return { indent, tokens: [line.slice(indent.length)] };
  });
}

/** So many lines fill a block of code, which then scrolls: see body.css. */
export const shownLines = 20;

/** Lines that are coloured together, and the text without colours that follows them. */
export type Segment = [coloured: string, plain: string];

/** Returns segments of up to `shownLines` lines. A line loses its colours beyond `width`, and then ends its segment. */
export function segments(lines: readonly string[], width: number): Segment[] {
  const all: Segment[] = [];
  let start = 0;
  for (const [i, line] of lines.entries()) {
    if (line.length <= width && i - start < shownLines - 1 && i < lines.length - 1) continue;
    const end = line.codePointAt(width - 1)! > 0xffff ? width + 1 : width;
    all.push([[...lines.slice(start, i), line.slice(0, end)].join("\n"), line.slice(end)]);
    start = i + 1;
  }
  return all;
}
