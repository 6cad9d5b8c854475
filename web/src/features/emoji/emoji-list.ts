// The emoji there are to choose from, found by parts of their names.

import { words } from "../../i18n/lazy-words.ts";
import { customEmoji } from "../../state/custom-emoji.ts";
import { byGroup, byName, type Emoji } from "../../text/standard-emoji.ts";
import { localName, searchable } from "./local-names.ts";
import { skinTones, toned } from "./skin-tone.ts";

export type { Emoji };

export interface EmojiGroup {
  readonly label: string;
  readonly sign?: string | undefined; // of its category
  readonly emoji: readonly Emoji[];
}

const signs = ["😀", "👋", "🐻", "🍔", "🚗", "⚽", "💡", "🔣", "🏁"];

export const emojiGroups: readonly EmojiGroup[] = byGroup.map((emoji, i) => ({
  get label() {
    return words.emojiGroups[i]!; // the widget's language can change
  },
  sign: signs[i],
  emoji,
}));

export const allEmoji: readonly Emoji[] = emojiGroups.flatMap((g) => g.emoji);

const custom = (name: string): Emoji => ({ char: `:${name}:`, name, names: [name] });

/** The server's own emoji. They come first, also where a standard one has the same name. */
export const serverEmoji = (): Emoji[] => [...customEmoji.value.keys()].map(custom);

export function emojiNamed(name: string): Emoji | undefined {
  return customEmoji.value.has(name) ? custom(name) : byName.get(name);
}

// Code, also if it is not closed yet, and addresses match too, so that the names in them are passed over.
const shortcodes = /(`{1,3})[^]*?(?:\1|$)|:\/\/\S*|(?<![\w\\]):([a-z\d_+-]{1,64}):(?::skin-tone-([2-6]):)?(?!\w)/g;

/** Replaces the :names: of standard emoji from an index on. Slack writes a skin tone after the name. */
export function withEmoji(text: string, from = 0): string {
  return text.replace(shortcodes, (found, _, name: string | undefined, tone: string | undefined, at: number) => {
    const emoji = name && at >= from && emojiNamed(name);
    return emoji ? toned(emoji, skinTones[Number(tone ?? 1) - 1]) : found;
  });
}

export function emojiOf(char: string): Emoji | undefined {
  return [...serverEmoji(), ...allEmoji].find((e) => e.char === char);
}

/** Ranks between those of shortcodes. Of the emoji with a word, the plainest has the shortest code, or else is the oldest. */
function localRank({ char, name: code }: Emoji, word: string): number {
  const { name = "", keywords = "" } = localName(char) ?? {};
  const prefix = word.slice(0, -1);
  if (name.includes(prefix)) return (name.includes(word) ? 0 : 1) + code.length / 1000 + char.codePointAt(0)! / 1e9;
  return keywords.includes(word) ? 1.5 : keywords.includes(prefix) ? 2.5 : name.includes(prefix.slice(1)) ? 3.5 : 4;
}

/** Those with a name that holds what is typed: first where it is the name, where the name begins with it, where a word of it does. */
export function findEmoji(typed: string, most: number): Emoji[] {
  const wanted = typed.trim().toLowerCase().replaceAll(/\s+/g, "_");
  const word = searchable(wanted);
  const rankOf = (name: string): number => {
    if (name.startsWith(wanted)) return name === wanted ? 0 : 1;
    return /[_-]/.test(name[name.indexOf(wanted) - 1] ?? "") ? 2 : name.includes(wanted) ? 3 : 4;
  };
  return [...serverEmoji(), ...allEmoji]
    .map((e) => ({ e, rank: Math.min(localRank(e, word), ...e.names.map(rankOf)) }))
    .filter((x) => x.rank < 4)
    .sort((a, b) => a.rank - b.rank)
    .slice(0, most)
    .map((x) => x.e);
}
