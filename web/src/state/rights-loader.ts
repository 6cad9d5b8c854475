// Keeps the rights of rights.ts current: those outside of rooms, of the open room, and of the one that is being answered.

import { hasCode, ServerError, type Rights } from "@klatch/client";
import { largeRoom, type ClientCore } from "@klatch/client/core";
import { computed, effect, signal, untracked, type ReadonlySignal } from "@preact/signals";
import { remember } from "../offline/local-storage.ts";
import { rarely } from "./missed.ts";
import { answeredRoom, knownRights, type KnownRights } from "./rights.ts";

const retryDelay = 3000;
const recheckDelay = 15_000; // no event says that a ban from a room, or a partner's block, was lifted
const maxStored = 100;
const maxAlone = 30;

/** `blocked` is the user's block list, which decides whether they can post in a direct room. */
export function followRights({ store, api, events }: ClientCore, open: ReadonlySignal<string>, blocked: ReadonlySignal<ReadonlySet<string>>): void {
  const changes = signal(0);
  const updates = signal(0); // not every rule is a field of the room
  const current = new Map<string, string>(); // by room: the facts at the last request, until an event outdates its response
  const outdate = (): void => {
    current.clear();
    changes.value++;
  };
  // The server may have restarted with other flags, which no replay tells.
  for (const type of ["ready", "reset", "community_changed", "trusted"] as const) events.on(type, outdate);
  events.on("room_removed", ({ id }) => set(id));
  const announcedGuests = new Map<string, number>(); // by room, since its last request began: the response may be older
  events.on("guests_changed", ({ room, guests }) => {
    announcedGuests.set(room, guests);
    const known = knownRights.peek()[room];
    if (known) set(room, { ...known, guests });
  });
  let size = 0; // of the open room, before an event
  effect(() => void (size = store.rooms.get(open.value)?.members ?? 0));
  let late: ReturnType<typeof setTimeout> | undefined;
  const update = (): void => {
    clearTimeout(late);
    late = undefined;
    updates.value++;
  };
  events.on("room_updated", ({ id, members }) => {
    current.delete(id);
    if (id !== open.peek()) return;
    // A large room reports its size up to once a second. That hides a new rule only if the size changes just before and after it.
    if (Math.min(members, size) > largeRoom && members !== size) late ??= setTimeout(update, rarely());
    else update();
  });

  /** Returns what a room's rights follow from; "" if they can change without an event. */
  function factsOf(room: string): string {
    const r = store.rooms.peek(room);
    return store.watching && r?.role && !r.direct && !r.slow_mode_s ? [store.me.peek()?.role, r.role, r.members, r.private, r.archived, r.announcement, r.thread_replies].join() : "";
  }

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
    let wanted = true;
    const ask = async (): Promise<void> => {
      const basis = factsOf(room);
      if (!wanted || (basis && current.get(room) === basis && knownRights.peek()[room])) return;
      announcedGuests.delete(room);
      try {
        const { rights, post_in_ms, banned, ...facts } = await api.request<Rights>("GET", room ? `/rooms/${room}/rights` : "/me/rights");
        if (!wanted) return;
        current.set(room, basis);
        const closed = facts.alone && facts.alone !== "notes"; // nobody would read a post
        const guests = announcedGuests.get(room);
        if (guests !== undefined) facts.guests = guests;
        set(room, { ...facts, rights: closed ? rights.filter((right) => right !== "post") : rights, ...(post_in_ms && { postAt: Date.now() + post_in_ms }), ...(banned && { banned }) });
        const r = store.rooms.peek(room);
        if (r && room === open.peek() && !r.archived && (r.direct ? !rights.includes("post") || facts.alone === "disabled" || facts.alone === "banned" : !r.role && !rights.includes("join"))) timer = setTimeout(() => void ask(), recheckDelay);
      } catch (e) {
        if (wanted && !hasCode(e, "not_found")) timer = setTimeout(() => void ask(), Math.max(retryDelay, e instanceof ServerError ? e.retryAfterMs : 0));
      }
    };
    void ask();
    return () => {
      wanted = false;
      clearTimeout(timer);
    };
  }

  // Each of these is a text that changes when the rights may have. It is "" while there is nothing to request.
  const account = computed(() => (store.connection.value === "online" && store.me.value ? [changes.value, store.me.value.id, store.me.value.role].join() : ""));
  const room = computed(() => {
    const r = store.rooms.get(open.value);
    const partners = r?.direct && store.people.members.get(r.id)?.filter((m) => m.id !== store.myId).map(({ id, left }) => [left, blocked.value.has(id), store.people.statusOf(id) === "offline"]); // as a disabled account is
    return account.value && r ? [account.value, updates.value, partners, blocked.value.has(r.id), r.id, r.role, r.private, !r.archived, !r.announcement, !r.thread_replies, r.slow_mode_s ?? 0].join() : "";
  });
  effect(() => (account.value ? untracked(() => load("")) : undefined));
  effect(() => (room.value ? untracked(() => load(open.value)) : undefined));
  effect(() => (account.value && answeredRoom.value ? untracked(() => load(answeredRoom.value)) : undefined));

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
