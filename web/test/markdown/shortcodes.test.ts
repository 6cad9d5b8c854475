import { computed } from "@preact/signals";
import { expect, test, vi } from "vitest";
import { excerpt } from "../../src/markdown/excerpt.ts";
import { plain } from "../../src/markdown/markdown.ts";
import { loadShortcodes } from "../../src/markdown/shortcodes.tsx";
import { customEmoji } from "../../src/state/custom-emoji.ts";

test("a line follows the names as they load, and a custom emoji wins", async () => {
  const line = computed(() => plain("**done** :tada: :fire:"));
  expect(line.value).toBe("done :tada: :fire:");
  await vi.waitFor(() => expect(line.value).toBe("done 🎉 🔥"), 30_000);
  customEmoji.known.value = new Map([["fire", "/fire.png"]]);
  expect(line.value).toBe("done 🎉 :fire:");
}, 30_000);

test.each([
  [":tada::+1:", "🎉👍"],
  ["_:tada:_ in #tea", "🎉 in #tea"],
  ["`:tada:`", ":tada:"],
  ["||:tada:||", "▒▒▒"],
  ["db:lock:1 at 1:100:2 :nothing:", "db:lock:1 at 1:100:2 :nothing:"],
])("%j is the line %j", async (body, line) => {
  await loadShortcodes();
  expect(plain(body)).toBe(line);
});

test("a search marks the emoji whose name it found", async () => {
  await loadShortcodes();
  expect(excerpt("so :tada:", [[4, 8]])).toEqual([{ text: "so ", found: false }, { text: "🎉", found: true }]);
});
