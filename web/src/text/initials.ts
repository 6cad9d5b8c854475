const hues = 12;

/** Returns one of the avatars' colours. It depends only on the id, so it is the same on every visit and device. */
export function hueOf(id: string): number {
  let n = 0;
  for (const c of id) n = (n * 31 + c.charCodeAt(0)) % 9973;
  return n % hues;
}

/** The first letters of a name's first two words. */
export function initials(name: string): string {
  const words = name.split(/[\s._-]+/).filter(Boolean);
  const letters = words.slice(0, 2).map((w) => [...w][0] ?? "");
  return letters.join("").toUpperCase() || "·";
}
