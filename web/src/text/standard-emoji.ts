// Unicode's emoji with their short codes. The table is large, so import this on demand.

import data from "virtual:emoji";

export interface Emoji {
  readonly char: string; // ":name:" for a custom one
  readonly light?: string | undefined; // in the lightest skin tone
  readonly name: string; // the first of its names that says something
  readonly names: readonly string[];
}

function read(line: string): Emoji {
  const [forms, ...names] = line.split(" ");
  const [char, light] = forms!.split(",");
  return { char: char!, light, name: names.find((n) => /^[a-z]{2}/.test(n)) ?? names[0]!, names };
}

export const byGroup: readonly (readonly Emoji[])[] = data.split("\n\n").map((group) => group.split("\n").map(read));

export const byName: ReadonlyMap<string, Emoji> = new Map(byGroup.flat().flatMap((e) => e.names.map((name) => [name, e])));
