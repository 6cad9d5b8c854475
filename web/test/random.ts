/** Returns a seeded source of whole numbers below n, and of texts made of some pieces. */
export function seeded(seed: number) {
  const below = (n: number): number => (seed = (seed * 48271) % 2147483647) % n;
  const pick = <T>(items: readonly T[]): T => items[below(items.length)]!;
  const text = (pieces: readonly string[], most: number): string => Array.from({ length: below(most + 1) }, () => pick(pieces)).join("");
  return { below, pick, text };
}
