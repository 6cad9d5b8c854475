// The filters of a search, such as from:ada, while they are written. engine/search_query.go reads the finished text.

export const filters = ["from", "in", "during", "before", "after", "has"] as const;
export type Filter = (typeof filters)[number];

/** A part of a search: a filter, or a word that may become one. */
export interface Part {
  readonly from: number;
  readonly to: number;
  readonly filter: Filter | "";
  readonly typed: string; // the filter's value, or the word
}

const filter = new RegExp(`^(${filters.join("|")}):[@#]?(.*)$`);
const unfinished = new RegExp(`(?<!\\S)-?(?:${filters.join("|")}):[@#]?(?!\\S)`, "gi");

/** The part that the caret is in or behind; null in a phrase, where nothing is completed. */
export function partAt(text: string, caret: number): Part | null {
  const before = text.slice(0, caret);
  if ((before.match(/["“”„]/g)?.length ?? 0) % 2 === 1) return null;
  const part = /\S*$/.exec(before)![0];
  const [, name = "", value = part] = filter.exec(part.toLowerCase()) ?? [];
  const to = caret + /^\S*/.exec(text.slice(caret))![0].length;
  return { from: caret - part.length, to, filter: name as Filter | "", typed: value.toLowerCase() };
}

/** What can be searched for already: the text without filters that have no value yet, and phrases without a word. */
export function searchable(text: string): string {
  return text.replace(unfinished, "").replace(/(?<!\S)["“”„]+\s*$/, "").replace(/\s+/g, " ").trim();
}
