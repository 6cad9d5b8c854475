import type { EmojiList, GroupNameList, Notice } from "@klatch/client";
import type { ClientCore } from "@klatch/client/core";
import { base } from "../offline/base-path.ts";
import { customEmoji } from "./custom-emoji.ts";
import { groups, myGroups } from "./groups.ts";
import { mayHaveMissed } from "./missed.ts";
import type { SharedList } from "./shared-list.ts";

const timeout = 1000; // of the wait for a list: completions work without it
const retryDelay = 10_000;

/** Keeps the groups and the custom emoji current from their first use on. */
export function followSharedLists(core: ClientCore): void {
  follow(core, "groups/names", groups, ({ items }: GroupNameList) => items);
  follow(core, "groups/joined", myGroups, ({ items }: GroupNameList) => items);
  follow(core, "emoji", customEmoji, ({ items }: EmojiList) => new Map(items.map((e) => [e.name, base + e.url])), withEmoji);
}

function withEmoji(known: ReadonlyMap<string, string>, n: Notice): ReadonlyMap<string, string> | undefined {
  if (n.type !== "emoji_changed" || !n.name) return undefined;
  const all = [...known].filter(([name]) => name !== n.name);
  if (n.url) all.push([n.name, base + n.url]);
  return new Map(all.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** `change` returns the list after an event, if the event says enough. */
function follow<Wire, T extends Iterable<unknown>>({ api, events, store }: ClientCore, path: `groups/${string}` | "emoji", list: SharedList<T>, convert: (response: Wire) => T, change?: (known: T, n: Notice) => T | undefined): void {
  const name = path === "emoji" ? path : "groups";
  let request: Promise<void> | undefined; // undefined while the list is outdated
  let answered: typeof request;
  let soon: Promise<unknown> | undefined;
  const load = (): void => {
    if (request || !store.myId || ((store.watching || name === "groups") && !list.wanted)) return;
    const mine: Promise<void> = (request = api.request<Wire>("GET", `/${path}`).then(convert).then(
      (now) => void (request === (answered = mine) && JSON.stringify([...now]) !== JSON.stringify([...list.known.peek()]) && (list.known.value = now)),
      () => void setTimeout(() => request === mine && outdate(), retryDelay),
    ));
    soon = Promise.race([mine, new Promise((done) => setTimeout(done, timeout))]);
  };
  const loadIfOnline = (): void => void (store.connection.peek() === "online" && !request && load());
  const outdate = (): void => {
    request = undefined;
    loadIfOnline();
  };
  list.load = () => {
    loadIfOnline();
    return soon;
  };
  events.on("event", (n) => {
    const changed = change?.(list.known.peek(), n);
    if (changed) list.known.value = changed;
    if (changed ? request !== answered : n.type === `${name}_changed` || mayHaveMissed(n)) outdate();
  });
  store.connection.subscribe(loadIfOnline);
  store.me.subscribe((me) => void (me || ([request, list.known.value] = [undefined, list.empty])));
}
