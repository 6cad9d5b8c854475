import type { CategoryList } from "@klatch/client";
import type { ClientCore } from "@klatch/client/core";
import { setLayout } from "./categories.ts";
import { mayHaveMissed } from "./missed.ts";

const spread = 2000; // every user receives the notice at once
let turn = 0;
let failed = false;

/** Loads the categories. If that fails, the known ones stay until the next connection. */
export async function loadCategories({ api, closed, store }: ClientCore): Promise<void> {
  const mine = ++turn;
  const list = store.myId && (await api.request<CategoryList>("GET", "/me/categories").catch(() => null));
  failed = !list;
  if (list && mine === turn && !closed.aborted) setLayout({ categories: list.items });
}

/** Keeps the categories current from now on. */
export function followCategories(core: ClientCore): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const load = (): void => {
    timer = undefined;
    void loadCategories(core);
  };
  core.events.on("event", (n) => {
    const outdated = n.type === "categories_changed" || mayHaveMissed(n) || (n.type === "ready" && failed);
    if (outdated && core.store.watching) load();
    else if (outdated) timer ??= setTimeout(load, Math.random() * spread);
    if (n.type === "room_created" || (n.type === "member_joined" && n.user === core.store.myId)) timer ??= setTimeout(load, 100);
  });
  load();
}
