import { expect, test } from "vitest";
import { toggleEmphasis, type Emphasis } from "../../src/markdown/emphasis.ts";
import { markdown, oneLine } from "../../src/markdown/markdown.ts";
import { seeded } from "../random.ts";

/** Presses a shortcut in a text whose selection is «so». */
function press(marked: string, emphasis: Emphasis): string {
  const text = marked.replace(/[«»]/g, "");
  const change = toggleEmphasis(text, marked.indexOf("«"), marked.indexOf("»") - 1, emphasis);
  if (!change) return marked;
  const next = text.slice(0, change.from) + change.by + text.slice(change.to);
  const end = change.from + change.by.length;
  const [from, to] = change.select ?? [end, end];
  return `${next.slice(0, from)}«${next.slice(from, to)}»${next.slice(to)}`;
}

test.each<[string, Emphasis, string]>([
  ["a «word» b", "bold", "a **«word»** b"],
  ["a **«word»** b", "bold", "a «word» b"],
  ["a «**word**» b", "bold", "a «word» b"],
  ["**«word»**", "italic", "***«word»***"],
  ["***«word»***", "bold", "*«word»*"],
  ["***«word»***", "italic", "**«word»**"],
  ["«word »b", "italic", "*«word»* b"],
  ["w«or»d", "bold", "**«word»**"],
  ["これは«重要»です", "bold", "これは**«重要»**です"],
  ["«- one\n\n2. two»", "bold", "- **«one**\n\n2. **two»**"],
  ["«**one**\ntwo»", "bold", "**«one**\n**two»**"],
  ["«a **b** c»", "bold", "**«a b c»**"],
  ["see https://exa«»mple.org/a now", "bold", "see **https://exa«»mple.org/a** now"],
  ["hi @«bob»", "bold", "hi **«@bob»**"],
  ["wo«»rd", "bold", "**wo«»rd**"],
  ["**wo«»rd**", "bold", "wo«»rd"],
  ["word«»", "italic", "*word«»*"],
  ["a «»", "bold", "a **«»**"],
  ["a **«»**", "bold", "a «»"],
  ["a **«»**", "italic", "a ***«»***"],
  ["**typed«»**", "bold", "**typed**«»"],
  ["**typed «»**", "bold", "**typed** «»"],
  ["**typed**«»", "bold", "typed«»"],
  ["`co«d»e`", "bold", "`co«d»e`"],
  ["a« »b", "bold", "a« »b"],
])("%j with %s is %j", (before, emphasis, after) => expect(press(before, emphasis)).toBe(after));

test("on random words a shortcut shows as emphasis, and a second press undoes it", () => {
  const random = seeded(38);
  for (let i = 0; i < 2000; i++) {
    const text = `a ${random.text(["tea", "café", "два", " ", " ", "\nb ", "\n\nc "], 10)}`;
    const from = random.below(text.length);
    const to = from + 1 + random.below(text.length - from);
    if (!text.slice(from, to).trim()) continue;
    const emphasis = random.pick(["bold", "italic"] as const);
    const once = press(`${text.slice(0, from)}«${text.slice(from, to)}»${text.slice(to)}`, emphasis);
    const body = once.replace(/[«»]/g, "");
    expect(oneLine(body), once).toBe(oneLine(text));
    expect(JSON.stringify(markdown(body)), once).toContain(emphasis === "bold" ? '"strong"' : '"em"');
    expect(press(once, emphasis).replace(/[«»]/g, ""), once).toBe(text);
  }
});
