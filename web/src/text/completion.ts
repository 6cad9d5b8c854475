// What is being completed where somebody writes: a person's @name, or the :name: of an emoji.

export interface Wanted {
  readonly kind: "person" | "emoji";
  readonly from: number; // where the @ or : stands
  readonly typed: string; // what came after it
}

const person = /(?:^|[^\w.~@-])@([\w.-]{0,64})$/;
// Names of emoji are small: a :-D, :D or :XD is sent as it is.
const emoji = /(?:^|[^\w:]):((?:[a-z\d+]|-1)[a-z\d_+-]{1,40})$/;

/** What is asked for before the caret, if anything. */
export function wantedAt(text: string, caret: number): Wanted | null {
  const before = text.slice(Math.max(0, caret - 80), caret);
  if (isVerbatim(text, caret)) return null;
  for (const [kind, pattern] of [["person", person], ["emoji", emoji]] as const) {
    const typed = pattern.exec(before)?.[1];
    if (typed !== undefined) return { kind, from: caret - typed.length - 1, typed: typed.toLowerCase() };
  }
  return null;
}

/** The :name: that ends at the caret. */
export function namedAt(text: string, caret: number): { name: string; from: number } | null {
  const found = /(?:^|[^\w:]):([\w+-]{1,40}):$/.exec(text.slice(Math.max(0, caret - 50), caret));
  return found && !isVerbatim(text, caret) ? { name: found[1]!.toLowerCase(), from: caret - found[1]!.length - 2 } : null;
}

/** Whether one writes code or an address, in which nothing is completed. */
function isVerbatim(text: string, caret: number): boolean {
  const before = text.slice(0, caret);
  return (before.split("`").length - 1) % 2 === 1 || /:\/\/\S*$/.test(before.slice(-2048));
}

/** What takes the place of a part of a text. */
export interface Replacement {
  readonly from: number;
  readonly to: number;
  readonly by: string;
}
