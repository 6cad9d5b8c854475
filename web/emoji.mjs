// Gives src/text/standard-emoji.ts the emoji of emojibase-data as the module virtual:emoji: a line an emoji, with the names
// that Slack and GitHub have for it; an empty line between groups. A comma and its lightest skin tone may follow an emoji.

import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const components = 2; // the group of skin tones and the like
const newest = 15.1; // of Unicode's emoji: later ones are boxes on many devices

function list() {
  const [slack, github] = ["iamcal", "github"].map((set) => require(`emojibase-data/en/shortcodes/${set}.json`));
  const taken = new Set(Object.values(slack).flat()); // where the two disagree
  const groups = [];
  for (const e of require("emojibase-data/en/data.json")) {
    const own = [slack[e.hexcode] ?? [], [github[e.hexcode] ?? []].flat().filter((name) => !taken.has(name))].flat();
    if (e.group === undefined || e.group === components || e.version > newest || own.length === 0) continue;
    const char = e.emoji.replaceAll(/(\p{Emoji_Presentation})\ufe0f/gu, "$1"); // as keyboards write it
    const light = e.skins?.find((skin) => skin.tone === 1 && skin.version <= newest);
    (groups[e.group] ??= []).push([light ? `${char},${light.emoji}` : char, ...own].join(" "));
  }
  return groups.filter(Boolean).map((lines) => lines.join("\n")).join("\n\n");
}

export const emojiData = {
  name: "emoji-data",
  resolveId: (id) => (id === "virtual:emoji" ? "\0virtual:emoji" : null),
  load: (id) => (id === "\0virtual:emoji" ? `export default ${JSON.stringify(list())}` : null),
};
