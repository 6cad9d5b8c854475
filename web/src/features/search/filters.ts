// The filters of a search, such as from:ada, while they are written. internal/features/search/syntax.go reads the finished text.

export const filters = ["from", "in", "during", "on", "before", "after", "has"] as const;
export type Filter = (typeof filters)[number];

/** A part of a search: a filter, or a word that may become one. */
export interface Part {
  readonly from: number;
  readonly to: number;
  readonly filter: Filter | "";
  readonly typed: string; // the filter's value, or the word
}

const filter = new RegExp(`^(${filters.join("|")}):[@#]?(.*)$`);
const unfinished = new RegExp(`(?<!\\S)-?(?:${filters.join("|")}):[@#]?\\s*$`, "i");

const inPhrase = (before: string): boolean => (before.match(/["“”„«»‹›「」『』]/g)?.length ?? 0) % 2 === 1;

/** The part that the caret is in or behind, without the hyphen that excludes it; null in a phrase, where nothing is completed. */
export function partAt(text: string, caret: number): Part | null {
  const before = text.slice(0, caret);
  if (inPhrase(before)) return null;
  const part = /\S*$/.exec(before)![0].replace(/^-(?=from|in:|has)/i, "");
  const [, name = "", value = part] = filter.exec(part.toLowerCase()) ?? [];
  const to = caret + /^\S*/.exec(text.slice(caret))![0].length;
  return { from: caret - part.length, to, filter: name as Filter | "", typed: value.toLowerCase() };
}

/** What can be searched for already: the text without a filter or phrase at its end that has only been begun. */
export function searchable(text: string): string {
  return text.replace(inPhrase(text) ? /(?<!\S)-?["“”„«»‹›「『]\s*$/ : unfinished, "").replace(/\s+/g, " ").trim();
}

/** Whether a search says which rooms it covers. */
export const namesRooms = (text: string): boolean => /(?<!\S)in:\S/i.test(text);
