// How long a text may be. The server counts bytes of UTF-8; people count letters.

const encoder = new TextEncoder();

export interface Length {
  readonly letters: number;
  readonly most: number; // letters of this kind that a message may have
}

const near = 0.8;

/** The length of a text that is close to the limit or over it; null for others. */
export function lengthOf(text: string, bytes: number): Length | null {
  if (text.length * 3 < bytes * near) return null; // no letter takes more
  const size = encoder.encode(text).length;
  if (size < bytes * near) return null;
  const letters = [...text].length;
  return { letters, most: Math.floor((bytes * letters) / size) };
}
