// Draws a text that is being streamed, at the cost of what has changed.

import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { memo } from "../text/memo.ts";
import { parseBlocks } from "./blocks.ts";
import { parseInline } from "./inline.ts";
import type { Block } from "./tree.ts";

const unquoted = memo((text) => parseInline(text, false), 2000);

/** Parses the marks of a paragraph only when it is new. */
export const parseGrowing = (body: string): readonly Block[] => parseBlocks(body, (text, quoted) => (quoted ? parseInline(text, true) : unquoted(text)));

type Draw<T> = (part: T, index: number) => ComponentChildren;

/** Draws blocks, items or rows. `growing` is undefined for a text that was never streamed, and false once it has ended. */
export function each<T>(parts: readonly T[], growing: boolean | undefined, draw: Draw<T>): ComponentChildren {
  return growing === undefined ? parts.map(draw) : <Parts parts={parts} growing={growing} draw={draw} />;
}

/** Unchanged parts keep their nodes, which Preact then skips. */
function Parts<T>({ parts, growing, draw }: { parts: readonly T[]; growing: boolean; draw: Draw<T> }) {
  const drawn = useRef<{ part: T; node: ComponentChildren }[]>([]);
  drawn.current = parts.map((part, i) => {
    const before = drawn.current[i];
    return growing && before && isEqual(before.part, part) ? before : { part, node: <Part draw={() => draw(part, i)} /> };
  });
  return <>{drawn.current.map((d) => d.node)}</>;
}

/** As a component, a skipped part still follows the signals that it reads. */
const Part = ({ draw }: { draw: () => ComponentChildren }) => <>{draw()}</>;

function isEqual(a: unknown, b: unknown): boolean {
  if (a === b || typeof a !== "object" || typeof b !== "object" || !a || !b) return a === b;
  const [these, those] = [Object.values(a), Object.values(b)];
  return these.length === those.length && these.every((value, i) => isEqual(value, those[i]));
}
