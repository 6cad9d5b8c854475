// The server's parser must return the same trees: internal/text/markdown/markdown_test.go reads the same file.
// To add a case, add its body there and run this test with -u.

import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect, test } from "vitest";
import { parseBlocks } from "../../src/markdown/blocks.ts";
import { splitReferences } from "../../src/markdown/references.ts";
import type { Block, Inline } from "../../src/markdown/tree.ts";

const file = resolve("../internal/text/markdown/testdata/cases.json");

/** Returns the text and name of each #room and :emoji: in a tree. */
function referencesIn(tree: readonly Block[]): string[][] {
  const found: string[][] = [];
  JSON.stringify(tree, (_, node: Inline | undefined) => {
    const parts = node?.kind === "text" ? splitReferences(node.text) : [];
    found.push(...parts.filter((part) => typeof part !== "string").map((part) => [part.text, part.name]));
    return node;
  });
  return found;
}

/** Returns a case as one line, with escapes for the characters that an editor would not show. */
function line(body: string): string {
  const tree = parseBlocks(body);
  const references = referencesIn(tree);
  const json = JSON.stringify(references.length > 0 ? { body, tree, references } : { body, tree });
  return json.replace(/(?! )[\p{Cc}\p{Cf}\p{Z}]/gu, (c) => c.split("").map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`).join(""));
}

test("the shared cases have the trees of this parser", async () => {
  const cases = JSON.parse(readFileSync(file, "utf8")) as { body: string }[];
  expect(cases.length).toBeGreaterThan(350);
  await expect(`[\n${cases.map((c) => line(c.body)).join(",\n")}\n]\n`).toMatchFileSnapshot(file);
});
