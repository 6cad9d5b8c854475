// Keeps the rights of rights.ts current: those outside of rooms, and those of the open room.

import { hasCode, type Rights } from "@klatch/client";
import type { ClientCore } from "@klatch/client/core";
import { computed, effect, signal, untracked, type ReadonlySignal } from "@preact/signals";
import { remember } from "../offline/local-storage.ts";
import { knownRights, type KnownRights } from "./rights.ts";

const retryDelay = 3000;
const recheckDelay = 15_000; // no event says that a ban from a room, or a partner's block, was lifted
const maxStored = 100;
const maxAlone = 30;

/** `blocked` is the user's block list, which decides whether they can post in a direct room. */
export function followRights({ store, api, events }: ClientCore, open: ReadonlySignal<string>, blocked: ReadonlySignal<unknown>): void {
  const changes = signal(0);
  for (const type of ["ready", "reset", "community_changed"] as const) events.on(type, () => void changes.value++);
  events.on("room_removed", ({ id }) => set(id));
  const updates = signal(0); // not every rule is a field of the room
  events.on("room_updated", ({ id }) => void (id === open.peek() && updates.value++));

  function set(room: string, now?: KnownRights): void {
    const { [room]: before, ...others } = knownRights.peek();
    if (JSON.stringify(before) === JSON.stringify(now)) return;
    knownRights.value = now ? { ...others, [room]: now } : others;
    const joined = Object.entries(knownRights.peek()).filter(([id]) => store.rooms.peek(id)?.role);
    if (store.myId) remember("rights", JSON.stringify({ ...Object.fromEntries(joined.slice(-maxStored)), "": knownRights.peek()[""] }));
  }

  /** Requests rights until the returned function is called, after which a late response is ignored. */
  function load(room: string): () => void {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let current = true;
    const ask = async (): Promise<void> => {
      try {
        const { rights, post_in_ms, banned, ...facts } = await api.request<Rights>("GET", room ? `/rooms/${room}/rights` : "/me/rights");
        if (!current) return;
        const closed = facts.alone && facts.alone !== "notes"; // nobody would read a post
        set(room, { ...facts, rights: closed ? rights.filter((right) => right !== "post") : rights, ...(post_in_ms && { postAt: Date.now() + post_in_ms }), ...(banned && { banned }) });
        const r = store.rooms.peek(room);
        if (r && room === open.peek() && !r.archived && (r.direct ? !rights.includes("post") || facts.alone === "disabled" : !r.role && !rights.includes("join"))) timer = setTimeout(() => void ask(), recheckDelay);
      } catch (e) {
        if (current && !hasCode(e, "not_found")) timer = setTimeout(() => void ask(), retryDelay);
      }
    };
    void ask();
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }

  // Each of these is a text that changes when the rights may have. It is "" while there is nothing to request.
  const account = computed(() => (store.connection.value === "online" && store.me.value ? [changes.value, store.me.value.id, store.me.value.role].join() : ""));
  const room = computed(() => {
    const r = store.rooms.get(open.value);
    const partners = r?.direct && store.others(r.id).map((id) => store.people.statusOf(id) === "offline"); // as a disabled account is
    return account.value && r ? [account.value, updates.value, partners, r.id, r.role, r.private, r.archived, r.announcement, r.slow_mode_s].join() : "";
  });
  effect(() => {
    void open.value; // also with each room: the event of a new role may not reach its user
    return account.value ? untracked(() => load("")) : undefined;
  });
  effect(() => {
    void blocked.value;
    return room.value ? untracked(() => load(open.value)) : undefined;
  });

  // The rights also say what to call a direct room without other members.
  const alone = computed(() => (account.value ? store.rooms.joined.value.filter((r) => r.direct && r.members === 1).map((r) => r.id).join() : ""));
  effect(() => {
    const unnamed = alone.value.split(",").filter((id) => id && (knownRights.peek()[id]?.alone ?? "disabled") === "disabled");
    const stops = untracked(() => unnamed.slice(0, maxAlone).map(load));
    return () => stops.forEach((stop) => stop());
  });

  // The rights of a preview end when the user joins, so that the composer does not wait for the new ones.
  const previewed = computed(() => (store.rooms.get(open.value)?.role === "" ? open.value : ""));
  effect(() => {
    const id = previewed.value;
    return id ? () => untracked(() => set(id)) : undefined;
  });
}
