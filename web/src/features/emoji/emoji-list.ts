// The emoji there are to choose from, found by parts of their names.

import data from "virtual:emoji";
import { words } from "../../i18n/lazy-words.ts";
import { customEmoji } from "../../state/custom-emoji.ts";

export interface Emoji {
  readonly char: string; // ":name:" for a custom one
  readonly name: string; // the first of its names that says something
  readonly names: readonly string[];
}

export interface EmojiGroup {
  readonly label: string;
  readonly emoji: readonly Emoji[];
}

export const emojiGroups: readonly EmojiGroup[] = data.split("\n\n").map((group, i) => ({ label: words.emojiGroups[i]!, emoji: group.split("\n").map(read) }));

function read(line: string): Emoji {
  const [char, ...names] = line.split(" ");
  return { char: char!, name: names.find((n) => /^[a-z]{2}/.test(n)) ?? names[0]!, names };
}

export const allEmoji: readonly Emoji[] = emojiGroups.flatMap((g) => g.emoji);

/** The server's own emoji. They come first, also where a standard one has the same name. */
export const serverEmoji = (): Emoji[] => [...customEmoji.value.keys()].map((name) => ({ char: `:${name}:`, name, names: [name] }));

export function emojiNamed(name: string): Emoji | undefined {
  return [...serverEmoji(), ...allEmoji].find((e) => e.names.includes(name));
}

export function emojiOf(char: string): Emoji | undefined {
  return [...serverEmoji(), ...allEmoji].find((e) => e.char === char);
}

/** Those with a name that holds what is typed: first where it is the name, where the name begins with it, where a word of it does. */
export function findEmoji(typed: string, most: number): Emoji[] {
  const wanted = typed.trim().toLowerCase().replaceAll(/\s+/g, "_");
  const rankOf = (name: string): number => {
    if (name.startsWith(wanted)) return name === wanted ? 0 : 1;
    return /[_-]/.test(name[name.indexOf(wanted) - 1] ?? "") ? 2 : name.includes(wanted) ? 3 : 4;
  };
  return [...serverEmoji(), ...allEmoji]
    .map((e) => ({ e, rank: Math.min(...e.names.map(rankOf)) }))
    .filter((x) => x.rank < 4)
    .sort((a, b) => a.rank - b.rank)
    .slice(0, most)
    .map((x) => x.e);
}
