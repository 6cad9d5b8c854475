import { expect, test } from "vitest";
import { loadWords, words } from "../../src/i18n/words.ts";
import { reasonText } from "../../src/state/error-text.ts";

test.each(["ar", "de", "es", "fr"])("%s keeps the amounts of each reason", async (language) => {
  await loadWords([language]);
  const reasons = Object.entries(words.reasons);
  expect(reasons).not.toEqual([]);
  for (const [english, text] of reasons) expect(text.match(/#/g), english).toEqual(english.match(/#/g));
});

test.each([
  ["this room is in slow mode: you can post again in 1m30s", "in 1m30s wieder"],
  ["your storage quota is 2 GiB, and your files use 1.9 GiB: delete messages with files that you no longer need", "2 GiB Speicherplatz, und deine Dateien belegen 1.9 GiB."],
  ["new accounts cannot post this often: you can again in a second", "Neue Konten können nicht so oft schreiben. In 1 Sekunde geht es wieder."],
  ["new accounts cannot upload files of more than 10 MiB yet: you can 24 hours after your first post, or once a moderator trusts you", "über 10 MiB hochladen. Das geht 24 Stunden nach"],
  ["a moderator has paused registrations: try again in 59 minutes, or ask for a personal invitation", "Versuche es in 59 Minuten erneut"],
  ["new accounts cannot juggle yet: you can in 2 hours, or once a moderator trusts you", "new accounts cannot juggle yet: you can in 2 hours"],
  ["rule #3 forbids links", "rule #3 forbids links"],
  ["constructor", "constructor"],
])("in German, %j has %j", async (reason, part) => {
  await loadWords(["de"]);
  expect(reasonText(reason)).toContain(part);
});
