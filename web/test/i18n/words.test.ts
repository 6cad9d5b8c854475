import { afterEach, expect, test, vi } from "vitest";
import { en as adminEnglish } from "../../src/i18n/admin/en.ts";
import type { Words } from "../../src/i18n/catalogue.ts";
import { enDialogs } from "../../src/i18n/en-dialogs.ts";
import { enLazy } from "../../src/i18n/en-lazy.ts";
import { en } from "../../src/i18n/en.ts";
import { en as callEnglish } from "../../src/i18n/in-call/en.ts";
import { languageIn } from "../../src/i18n/words.ts";
import { sources } from "./sources.ts";

const known = ["en", "de", "xb"];

test.each([
  [["xb"], "xb"],
  [["fi", "xb", "en"], "xb"],
  [["XB-Latn-CH", "en"], "xb"],
  [["en-GB", "de"], "en"],
  [["fi", "constructor", "x"], undefined],
  [[], undefined],
])("of %j the page takes %s", (languages, name) => {
  expect(languageIn(languages, known)?.name).toBe(name);
});

const files = sources(".ts").flatMap(([path]) => /^i18n\/(\w\w)\.ts$/.exec(path)?.[1] ?? []);
const others = files.filter((name) => name !== "en");

// The codes of fields that people fill in (engine/validate.go), of a wrong password, and of a rank that is too low.
const refused = ["malformed", "rank", "required", "taken", "too_long", "too_short", "unauthorized", "unknown", "wrong"];

afterEach(() => vi.resetModules());

async function wordsOf(language: string): Promise<Words> {
  const { loadWords } = await import("../../src/i18n/words.ts");
  await loadWords([`${language}-XX`]);
  const { words } = await import("../../src/i18n/dialog-words.ts");
  return words;
}

test("German, French, Spanish and Arabic are there", () => {
  expect(files).toEqual(["ar", "de", "en", "es", "fr"]);
});

test.each(others)("%s misses nothing, and leaves nothing in English", async (language) => {
  const words = await wordsOf(language);
  expect(words.lang).toBe(language);
  expect(faults({ ...en, ...enLazy, ...enDialogs }, words, "")).toEqual([]);
  expect(Object.keys(words.refused).sort()).toEqual(refused);
});

test.each(others)("%s has all words of the administration area", async (language) => {
  await wordsOf(language);
  const { loadAdminWords, words } = await import("../../src/i18n/admin/words.ts");
  await loadAdminWords();
  expect(faults(adminEnglish, words, "")).toEqual([]);
});

test.each(others)("%s has all words of a call", async (language) => {
  await wordsOf(language);
  const { loadCallWords, words } = await import("../../src/i18n/in-call/words.ts");
  await loadCallWords();
  expect(faults(callEnglish, words, "")).toEqual([]);
});

/** What is missing, of another kind, or the same in both languages though it has several words. */
function faults(english: unknown, other: unknown, path: string): string[] {
  if (typeof english !== typeof other) return [`${path} is missing`];
  if (typeof english === "string") {
    if ((english === "") !== (other === "")) return [`${path} is empty in one of them`];
    return english === other && english.includes(" ") ? [`${path} is in English`] : [];
  }
  if (typeof english !== "object" || english === null) return [];
  return Object.entries(english).flatMap(([key, value]) => faults(value, (other as Record<string, unknown>)[key], `${path}.${key}`));
}

test.each(files)("%s counts", async (language) => {
  const words = await wordsOf(language);
  const counted = [0, 1, 2, 3, 11, 98].flatMap((n) => [words.people(n), words.newMessages(n), words.andMore(n), words.more(n)]);
  expect(counted.filter((text) => !text || text.includes("#") || text.includes("undefined"))).toEqual([]);
  expect(words.people(5)).toContain("5");
});
