import { expect, test } from "vitest";
import type { Message, Notice, Room } from "../src/protocol/types.ts";
import { asideData } from "../src/state/aside.ts";
import { ChatStore } from "../src/state/chat-store.ts";
import { unreadLimit } from "../src/state/unread.ts";
import { at, me, message, ready, room } from "./make.ts";

/** Returns seeded random integers below n. */
function randomFrom(seed: number): (n: number) => number {
  let state = Math.imul(seed, 0x9e3779b1);
  return (n) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * n);
  };
}

/** A server's room, which counts by a plain scan. */
class Model {
  readonly messages: Message[] = [];
  readonly log: Notice[] = [];
  marker = "";

  snapshot(): Room {
    const unread = this.messages.filter((m) => m.id > this.marker && m.user !== me.id && !m.deleted);
    const last = this.messages.map((m) => m.id).sort().at(-1);
    return room({
      last: last ? { id: last, at } : null,
      last_read: this.marker,
      unread: Math.min(unreadLimit, unread.filter((m) => !m.reply_to).length),
      mentions: Math.min(unreadLimit, unread.filter((m) => m.mentions?.length).length),
    });
  }
}

function simulate(seed: number, steps: number, reads: boolean): number {
  const random = randomFrom(seed);
  const server = new Model();
  let stale = false;
  let reloads = 0;
  const store = new ChatStore({ stale: () => (stale = true) });
  let online = true;
  let cursor = 0; // of the last checkpoint
  let pending: Notice[] = []; // live events that are on their way
  store.apply(ready());

  const publish = (n: Notice): void => {
    server.log.push(n);
    if (online) pending.push(n);
  };
  const post = (step: number): void => {
    const late = random(5) === 0 ? random(40) : 0; // another node's clock is behind
    const id = `${String(step + 100 - late).padStart(6, "0")}-${step}`;
    const kind = random(10);
    const m = message(id, kind === 0 ? { user: me.id } : kind === 1 ? { reply_to: "0", data: asideData } : kind === 2 ? { mentions: [me.id] } : {});
    server.messages.push(m);
    publish({ type: "message", ...m });
  };
  const deliver = (): void => {
    const [n] = pending.splice(random(Math.min(pending.length, 4)), 1);
    if (!n) return;
    store.apply(n);
    if (random(6) === 0) pending.push(n);
  };
  const reload = (): void => {
    if (!stale || !online) return;
    stale = false;
    reloads++;
    store.rooms.set(server.snapshot());
  };
  const reconnect = (): void => {
    const resumed = random(4) > 0;
    store.apply(ready({ resumed, rooms: [server.snapshot()] }));
    if (resumed) for (const n of server.log.slice(cursor)) store.apply(n);
    store.apply({ type: "checkpoint", cursor: "c" });
    cursor = server.log.length;
    online = true;
  };

  for (let step = 0; step < steps; step++) {
    const action = random(100);
    const m = server.messages[server.messages.length - 1 - random(Math.min(server.messages.length, 15))];
    if (action < 35) post(step);
    else if (action < 40 && m && !m.deleted) {
      m.deleted = true;
      publish({ type: "message_deleted", room: "R", id: m.id });
    } else if (action < 45 && m && !m.deleted && !m.reply_to) {
      m.mentions = random(2) ? [me.id] : [];
      publish({ type: "message_edited", room: "R", id: m.id, user: m.user, body: "", mentions: m.mentions, edited_at: String(step + 1e6) });
    } else if (action < 48 && reads && m && m.id > server.marker) {
      server.marker = m.id;
      publish({ type: "read", room: "R", user: me.id, id: m.id });
    } else if (action === 48 && reads) {
      online = false;
      pending = [];
    } else if (action < 55) reload();
    else if (action < 60 && !online) reconnect();
    else deliver();

    if (random(25) > 0 && step < steps - 1) continue;
    if (!online) reconnect();
    while (pending.length > 0) deliver();
    reload();
    const { unread, mentions, last_read } = server.snapshot();
    expect(store.rooms.peek("R"), `seed ${seed}, step ${step}`).toMatchObject({ unread, mentions, last_read });
    if (random(2)) cursor = server.log.length;
  }
  return reloads;
}

test("counts equal a scan after resumes, repeats, reordering, edits and deletions", () => {
  let reloads = 0;
  for (let seed = 1; seed <= 300; seed++) reloads += simulate(seed, 300, true);
  expect(reloads).toBeGreaterThan(0);
});

test("a room that nobody reads stays right beyond the tracked messages", () => {
  for (let seed = 1; seed <= 5; seed++) simulate(seed, 3000, false);
});

test("ready counts four and replays three of them, which needs no request", () => {
  const stale: string[] = [];
  const store = new ChatStore({ stale: (id) => stale.push(id) });
  store.apply(ready({ resumed: true, rooms: [room({ unread: 4, last: { id: "04", at } })] }));
  for (const id of ["02", "03", "04"]) store.apply({ type: "message", ...message(id) });
  store.apply({ type: "checkpoint", cursor: "c" });
  for (const id of ["06", "05", "06"]) store.apply({ type: "message", ...message(id) });
  store.apply({ type: "message_deleted", room: "R", id: "05" });
  expect([store.rooms.peek("R")?.unread, stale]).toEqual([5, []]);
  store.apply({ type: "message_deleted", room: "R", id: "02" });
  expect(stale).toEqual(["R"]);
});
