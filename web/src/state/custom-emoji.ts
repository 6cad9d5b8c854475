// The server's custom emoji.

import type { EmojiList } from "@klatch/client";
import type { ClientCore } from "@klatch/client/core";
import { signal } from "@preact/signals";
import { base } from "../offline/base-path.ts";

const retryDelay = 10_000;

/** The address of each image, by the emoji's name. */
export const customEmoji = signal<ReadonlyMap<string, string>>(new Map());

const followed = new WeakSet<ClientCore>();
let requests = 0;

/** Loads the emoji, and again whenever they change. Call it after each `ready`: changes while offline have no event. */
export function followCustomEmoji(core: ClientCore): void {
  if (!followed.has(core)) core.events.on("emoji_changed", () => void load(core));
  followed.add(core);
  void load(core);
}

async function load(core: ClientCore): Promise<void> {
  const request = ++requests;
  try {
    const { items } = await core.api.request<EmojiList>("GET", "/emoji");
    const urls = new Map(items.map((e) => [e.name, base + e.url]));
    if (request === requests && JSON.stringify([...urls]) !== JSON.stringify([...customEmoji.peek()])) customEmoji.value = urls;
  } catch {
    setTimeout(() => void (request === requests && core.store.connection.peek() === "online" && load(core)), retryDelay);
  }
}
