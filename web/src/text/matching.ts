interface Named {
  readonly username: string;
  readonly display_name: string;
}

/** Those whose username, or a word of whose name, begins with what is typed; the closest first. */
export function matching<T extends Named>(people: readonly T[], typed: string, most: number): T[] {
  const rank = (p: T): number => {
    if (p.username.toLowerCase().startsWith(typed)) return 0;
    const words = p.display_name.toLowerCase().split(/\s+/);
    if (words.some((w) => w.startsWith(typed))) return 1;
    return p.username.toLowerCase().includes(typed) ? 2 : 3;
  };
  return people
    .map((p) => ({ p, rank: rank(p) }))
    .filter((x) => x.rank < 3)
    .sort((a, b) => a.rank - b.rank || a.p.username.localeCompare(b.p.username))
    .slice(0, most)
    .map((x) => x.p);
}
