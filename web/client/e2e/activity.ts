// Random posts, replies, edits, deletions, purges and reads against a real server. On two devices of one user, every
// badge, entry and thread state must become equal to a plain scan of what was done. SEEDS=1,2,3 runs other histories.

import { createApi, type Api, type Client, type Message } from "@klatch/client";
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { jwt, Server, until } from "./server.js";

// One request repairs all steps of a round. STEPS=1 takes minutes, and also finds an event that should have caused one.
const stepsInRound = Number(process.env["STEPS"] ?? 25);
const rounds = Math.ceil(200 / stepsInRound);

interface Post {
  readonly message: Message;
  readonly author: Api;
  named: boolean;
  everyone: boolean;
  gone: boolean;
}

/** What was done, as ada sees it. */
class Model {
  readonly posts: Post[] = []; // oldest first
  readonly markers = new Map<string, string>(); // by room or root
  readonly follows = new Map<string, boolean>(); // by root

  constructor(
    private readonly me: string,
    private readonly direct: string,
  ) {}

  mark(key: string, id: string): void {
    if (id > (this.markers.get(key) ?? "")) this.markers.set(key, id);
  }

  replies(root: string): Post[] {
    return this.posts.filter((p) => p.message.reply_to === root && !p.gone);
  }

  private mentions(p: Post): boolean {
    return !p.gone && p.message.user !== this.me && (p.named || p.everyone);
  }

  private following({ id, room, user }: Message): boolean {
    return this.follows.get(id) ?? (room === this.direct || user === this.me || this.replies(id).some((p) => p.named || p.message.user === this.me));
  }

  private isUnread({ id, room, reply_to: root, thread_only: threadOnly }: Message): boolean {
    if (!threadOnly && id <= (this.markers.get(room) ?? "")) return false;
    return !root || (id > (this.markers.get(root) ?? "") && !this.replies(root).some((p) => p.message.user === this.me && p.message.id >= id));
  }

  private unreadIn(root: Message): Post[] {
    return this.replies(root.id).filter((p) => this.isUnread(p.message) && (this.following(root) || this.mentions(p)));
  }

  private counts(posts: Post[]): string {
    return `${posts.length} ${posts.filter((p) => this.mentions(p)).length}`;
  }

  state(root: Message): string {
    return `${this.following(root)} ${this.counts(this.unreadIn(root))}`;
  }

  badge(room: string): string {
    const all = this.posts.filter((p) => p.message.room === room);
    const own = all.filter(({ gone, message: m }) => !gone && !m.thread_only && m.user !== this.me && m.id > (this.markers.get(room) ?? ""));
    return this.counts([...own, ...all.flatMap((p) => this.unreadIn(p.message)).filter((p) => p.message.thread_only)]);
  }

  entries(): string[] {
    const lines = this.posts.flatMap((p) => {
      const m = p.message;
      const last = this.replies(m.id).at(-1)?.message;
      return [
        ...(this.mentions(p) ? [`${m.id} mention ${this.isUnread(m)} ${m.body}`] : []),
        ...(last && this.following(m) ? [`${last.id} thread ${this.unreadIn(m).length > 0} ${last.body} in ${p.gone ? "" : m.body}: ${this.state(m)}`] : []),
      ];
    });
    return lines.sort().reverse();
  }
}

function shown(client: Client, rooms: string[], watched: Message): unknown {
  const state = (root: Message): string => {
    const s = client.threadState(root.room, root.id).getSnapshot();
    return `${s?.following} ${s?.unread} ${s?.mentions}`;
  };
  const counts = (all: readonly { id: string; unread: number; mentions: number }[]): string[] => rooms.map((id) => all.filter((r) => r.id === id).map((r) => `${r.unread} ${r.mentions}`).join());
  const { entries, hasMore } = client.activity.getSnapshot();
  return {
    badges: counts(client.rooms.getSnapshot()),
    inbox: counts(client.inbox.getSnapshot().entries),
    entries: entries.map(({ message: m, kind, unread, root }) => `${m.id} ${kind} ${unread} ${m.body}${root ? ` in ${root.body}: ${state(root)}` : ""}`),
    hasMore,
    watched: state(watched),
  };
}

async function eventually(check: () => void): Promise<void> {
  for (const end = Date.now() + 30_000; ; await sleep(20)) {
    try {
      return check();
    } catch (e) {
      if (Date.now() > end) throw e;
    }
  }
}

describe("badges and activity equal a scan", { concurrency: 4 }, () => {
  for (const seed of (process.env["SEEDS"] ?? "1,2").split(",")) {
    test(`seed ${seed}`, async (t) => {
      let state = Number(seed) * 7919;
      const random = (n: number): number => (state = (state * 48_271) % 2_147_483_647) % n;
      const pick = <T>(all: readonly T[]): T => all[random(all.length)]!;

      const server = await new Server(t).start();
      const [first, shop] = await server.connect(jwt("ada"));
      const devices = [first, (await server.connect(jwt("ada")))[0]];
      const [ada, bob, eve, admin] = [jwt("ada"), jwt("bob"), jwt("eve"), server.adminToken()].map((token) => createApi({ url: server.url, token })) as [Api, Api, Api, Api];
      const me = await ada.me();
      const [{ id: bobId }, { id: eveId }] = [await bob.me(), await eve.me()];
      const direct = (await ada.directRoom([bobId])).id;
      const rooms = [shop, direct];
      const model = new Model(me.id, direct);

      let texts = 0;
      const text = (): Pick<Post, "named" | "everyone"> & { body: string } => {
        const [named, everyone] = [random(4) === 0, random(8) === 0];
        return { named, everyone, body: `text ${++texts}${named ? ` @${me.username}` : ""}${everyone ? " @room" : ""}` };
      };
      const post = async (author: Api, room: string, more: Partial<Message> = {}): Promise<Message> => {
        const { body, ...mentions } = text();
        const message = await author.post(room, { body, ...more } as { body: string });
        model.posts.push({ message, author, gone: false, ...mentions });
        return message;
      };
      const watched = await post(bob, shop);
      const greeting = await post(bob, direct);
      await ada.markRead(direct, greeting.id); // or else her first post there would set the marker
      model.mark(direct, greeting.id);
      const watch = (client: Client): void => {
        for (const store of [client.rooms, client.inbox, client.activity, client.threadState(shop, watched.id)]) store.subscribe(() => undefined);
      };
      for (const client of devices) {
        watch(client);
        await until(client.rooms, (all) => all.length === 2);
      }

      const step = async (device: Client): Promise<void> => {
        const target = pick(model.posts.slice(random(4) === 0 ? 0 : -10));
        const m = target.message;
        const author = pick(m.room === direct ? [ada, bob, bob] : [ada, bob, bob, eve, eve]);
        const root = m.reply_to ?? m.id;
        const op = random(40);
        if (op < 5) {
          await post(author, m.room);
        } else if (op < 21) {
          if (!model.posts.find((p) => p.message.id === root)!.gone) await post(author, m.room, { reply_to: root, thread_only: op > 8 });
        } else if (op < 27) {
          if (target.gone) return;
          const { body, ...mentions } = text();
          await target.author.editMessage(m.room, m.id, { body });
          Object.assign(target, mentions).message.body = body;
        } else if (op < 30) {
          if (!target.gone) await target.author.deleteMessage(m.room, m.id);
          target.gone = true;
        } else if (op < 31) {
          await admin.request("POST", "/admin/purge", { user: eveId });
          for (const p of model.posts) p.gone ||= p.author === eve;
        } else if (op < 34) {
          device.markRead(m.room, m.id);
          model.mark(m.room, m.id);
        } else if (op < 38) {
          device.markThreadRead(m);
          if (m.reply_to) model.mark(root, m.id);
        } else {
          model.follows.set(root, op === 38);
          await device.follow({ room: m.room, id: root }, op === 38);
        }
      };

      for (let round = 0; round < rounds; round++) {
        // The second device misses a round: it resumes by its cursor, or starts afresh.
        const { connection } = devices[1]!.core;
        const away = round % Math.ceil(rounds / 3) === 2;
        const cursor = round < rounds / 2 ? connection.position : "";
        if (away) connection.stop();
        for (let i = 0; i < stepsInRound; i++) {
          await step(away ? first : pick(devices));
          if (random(8) === 0) await sleep(random(150)); // lets requests overlap with events
        }
        if (away) connection.start(cursor);
        const badges = rooms.map((id) => model.badge(id));
        const all = model.entries();
        for (const [i, device] of devices.entries()) {
          await eventually(() => {
            const { entries, hasMore } = device.activity.getSnapshot();
            if (hasMore && round === rounds - 1) void device.activity.loadMore();
            const least = Math.max(50, entries.length, all.findLastIndex((line) => model.posts.some((p) => !p.message.reply_to && line.startsWith(`${p.message.id} mention true`))) + 1);
            const expected = { badges, inbox: badges, entries: hasMore ? all.slice(0, least) : all, hasMore: hasMore && round < rounds - 1, watched: model.state(watched) };
            assert.deepEqual({ round, device: i, ...(shown(device, rooms, watched) as object) }, { round, device: i, ...expected });
          });
        }
      }
    });
  }
});
