// Keeps the names in the open room current. No replay has new names, and a large room sends them only while it is
// watched. So the names in messages from before that are read again. A small room's members bring theirs along.

import type { PersonList } from "@klatch/client";
import { largeRoom, type ClientCore } from "@klatch/client/core";
import { batch, computed, effect, untracked, type ReadonlySignal } from "@preact/signals";
import { isDeleted } from "./user-names.ts";

const pageSize = 100;
const maxMentioned = 20; // more are a group

export function followAuthors(core: ClientCore, open: ReadonlySignal<string>): void {
  const { store } = core;
  const { people } = store;
  const watched = computed(() => (store.connection.value === "online" && store.watching && !store.hidden.value && store.rooms.get(open.value)?.role ? open.value : ""));
  const large = computed(() => (store.rooms.get(watched.value)?.members ?? 0) > largeRoom);
  effect(() => {
    const room = watched.value;
    return () => void (room && people.confirmed.clear());
  });
  effect(() => {
    const room = watched.value;
    const members = room && (large.value ? [] : people.members.get(room));
    if (!members) return;
    void store.discarded.value;
    const named = new Set<string>();
    store.eachTimeline(room, (t) => {
      for (const row of t.rows.value) {
        const { user, system, reply_to: parent = "", mentions = [], thread } = row.shown.peek().message;
        if (!system) named.add(user);
        for (const id of [store.quotes.peek(parent)?.user ?? "", ...mentions.slice(0, maxMentioned), ...(thread?.participants.slice(0, 3) ?? [])]) named.add(id);
      }
    });
    for (const m of members) named.delete(m.id);
    const ids = [...named].filter((id) => id !== store.myId && !people.confirmed.has(id) && people.users.has(id) && !isDeleted(people.users.peek(id)!));
    for (const id of ids) people.confirmed.add(id);
    while (ids.length > 0) untracked(() => void load(core, room, ids.splice(0, pageSize)));
  });
}

function load({ api, closed, store: { people } }: ClientCore, room: string, ids: string[]): Promise<void> {
  const request = async (): Promise<void> => {
    const users = (await api.request<PersonList>("GET", `/people?ids=${ids.join()}`)).items.map((p) => p.user);
    // Guests and the users of an app see former members only beside their messages.
    if (users.length < ids.length) users.push(...((await api.messages(room, { collapsed: true })).users ?? []));
    if (!closed.aborted) batch(() => people.received(users));
  };
  return people.keepUpdates(request).catch(() => ids.forEach((id) => people.confirmed.delete(id))); // the next message or connection asks again
}
