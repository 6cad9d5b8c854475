import { byName } from "./collate.ts";

export interface Named {
  readonly username: string;
  readonly display_name: string;
}

/** Returns a text without case and accents. */
export const folded = (text: string): string => text.normalize("NFKD").replace(/[\u0300-\u036f\u064b-\u0655]/g, "").toLowerCase().replaceAll("’", "'");

/** Reports whether a name contains all the typed words, in any order. */
export function hasWords(name: string, typed: string): boolean {
  const text = folded(name);
  return folded(typed).split(/[\s@_-]+/).every((word) => text.includes(word));
}

/**
 * Those whose username or name has what is typed, the closest first. Like the server's search, it matches `inside` a word of a
 * name from three letters on.
 */
export function matching<T extends Named>(people: readonly T[], typed: string, most: number, inside = typed.length > 2): T[] {
  const wanted = folded(typed);
  const rank = (p: T): number => {
    const username = folded(p.username);
    if (username.startsWith(wanted)) return 0;
    const name = ` ${folded(p.display_name).replace(/\s+/g, " ")}`;
    if (name.includes(` ${wanted}`)) return 1;
    return username.includes(wanted) || (inside && name.includes(wanted)) ? 2 : 3;
  };
  return people
    .map((p) => ({ p, rank: rank(p) }))
    .filter((x) => x.rank < 3)
    .sort((a, b) => a.rank - b.rank || byName(a.p.username, b.p.username))
    .slice(0, most)
    .map((x) => x.p);
}
