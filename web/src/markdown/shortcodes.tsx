// Shows the :names: of emoji, which bots, imports and forms leave in a text.
//
// A standard emoji is a character, so it also fits where only a string does. A custom one is an image, and wins if both
// have a name. The functions read signals: a component that calls one renders again when the names have loaded.

import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { customEmoji } from "../state/custom-emoji.ts";
import { Emoji } from "../ui/emoji.tsx";
import { splitReferences } from "./references.ts";

const standard = signal<ReadonlyMap<string, { char: string }> | undefined>(undefined);

export const mayHaveShortcode = (text: string): boolean => /(?<!\w):[\w+-]+:/.test(text);

/** Loads the standard names. Offline they stay text. */
export async function loadShortcodes(): Promise<void> {
  standard.value ??= (await import("../text/standard-emoji.ts").catch(() => undefined))?.byName;
}

/** The standard names load with the first one that is not the server's own. */
function characterOf(name: string): string | undefined {
  if (customEmoji.value.has(name)) return undefined;
  if (!standard.value) void customEmoji.loaded().then((custom) => (custom.has(name) ? undefined : loadShortcodes()), console.warn);
  return standard.value?.get(name)?.char;
}

const replaced = <T,>(text: string, by: (name: string) => T | undefined): (T | string)[] =>
  splitReferences(text).map((part) => (typeof part === "string" ? part : (part.kind === "emoji" && by(part.name)) || part.text));

export const withStandardEmoji = (text: string): string => (mayHaveShortcode(text) ? replaced(text, characterOf).join("") : text);

/** Completes a `summary`, which has its standard emoji already. */
export const withCustomEmoji = (text: string): ComponentChildren => (mayHaveShortcode(text) ? replaced(text, (name) => <Emoji text={`:${name}:`} />) : text);

/** Shows all emoji of a text that is not Markdown. */
export const withAllEmoji = (text: string): ComponentChildren => (mayHaveShortcode(text) ? replaced(text, (name) => <Shortcode name={name} />) : text);

export function Shortcode({ name }: { name: string }) {
  return <Emoji text={characterOf(name) ?? `:${name}:`} />;
}
