// markRead and "Mark as unread" in every order, against a model of the server.

import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { ClientOptions, Notice } from "../src/index.ts";
import { FakeServer, wait } from "./fake-server.ts";
import { at, room } from "./make.ts";

type Step = "read" | "mark" | "mark elsewhere";

/** One room's marker and mark, as engine/markers_unread.go keeps them. */
class Account {
  marker = "01";
  mark = "";
  readonly server: FakeServer;
  private missed: Notice[] | undefined; // while the network is down
  private lastRead = 1;

  constructor(options: Partial<ClientOptions> = {}) {
    this.server = new FakeServer(options);
    this.server.client.on("error", () => undefined);
    this.server.onFrame = (f) => void (f.type === "read" && !this.missed && this.read(f["id"] as string, f["keep_unread"] === true));
    this.server.onRequest = ({ path, query, body }) => {
      if (this.missed) throw new TypeError("the network is down");
      if (path === "/rooms/R/read") this.read(body["id"] as string, query.get("keep_unread") === "true");
      if (path === "/rooms/R/preferences") this.setMark(body["read_up_to"] as string);
      return path === "/me/preferences" ? { notifications: {}, rooms: [{ room: "R", read_up_to: this.mark }] } : this.room;
    };
  }

  async connect(resumed = false): Promise<void> {
    const missed = this.missed ?? [];
    this.missed = undefined;
    await this.server.accept({ rooms: [this.room], resumed });
    if (resumed) this.server.emit({ type: "checkpoint", cursor: "c2", catching_up: true }, ...missed);
    this.server.emit({ type: "checkpoint", cursor: "c3" });
    await wait(2000);
  }

  async disconnect(): Promise<void> {
    this.missed = [];
    await this.server.disconnect();
  }

  async play(steps: readonly Step[], pause: number): Promise<void> {
    for (const step of steps) {
      if (step === "read") this.server.client.markRead("R", `0${++this.lastRead}`);
      else if (step === "mark") this.server.client.preferences.setRoom("R", { readUpTo: "01" });
      else this.setMark("01");
      await wait(pause);
    }
    await wait(2000);
  }

  private get room() {
    return room({ last: { id: "09", at }, last_read: this.marker });
  }

  private read(id: string, keep: boolean): void {
    if (id > this.marker) this.marker = id;
    if (this.mark && !keep) this.setMark("");
  }

  private setMark(mark: string): void {
    this.mark = mark;
    const event: Notice = { type: "room_preferences_changed", room: "R", field: "read_up_to", ...(mark && { read_up_to: mark }) };
    if (this.missed) this.missed.push(event);
    else this.server.emit(event);
  }
}

const steps: Step[] = ["read", "mark", "mark elsewhere"];
const pairs = steps.flatMap((a) => steps.map((b) => [a, b]));
const orders = [...pairs, ...pairs.flatMap((pair) => steps.map((c) => [...pair, c]))].map((order) => [order.join(", "), order] as const);

let account: Account;

async function start(options: Partial<ClientOptions> = {}): Promise<void> {
  account = new Account(options);
  await account.connect();
}

beforeEach(() => void vi.useFakeTimers());

afterEach(() => {
  account.server.client.close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test.each(orders)("online, the last step decides: %s", async (_, order) => {
  await start();
  await account.play(order, 50); // less than the delay of a marker
  expect(account.mark).toBe(order.at(-1) === "read" ? "" : "01");
});

test.each(orders)("offline too, but another device's mark may be the later one: %s", async (_, order) => {
  await start();
  await account.disconnect();
  await account.play(order, 3000);
  await account.connect(true);
  expect(account.mark).toBe(order.at(-1) === "read" && !order.includes("mark elsewhere") ? "" : "01");
  expect(account.marker).toBe(`0${1 + order.filter((step) => step === "read").length}`);
});

test.each([[true, ""], [false, "01"]])("reading offline ends an earlier mark only after a replay: %s", async (resumed, mark) => {
  await start();
  await account.play(["mark elsewhere"], 0);
  await account.disconnect();
  await account.play(["read"], 0);
  await account.connect(resumed);
  expect([account.marker, account.mark]).toEqual(["02", mark]);
});

test("a mark ends although it is still on its way", async () => {
  await start();
  account.server.client.preferences.setRoom("R", { muted: true, readUpTo: "01" });
  await account.play(["read"], 0);
  expect(account.mark).toBe("");
});

test("a page that ends keeps a mark that followed its marker", async () => {
  await start();
  account.server.client.markRead("R");
  account.server.client.preferences.setRoom("R", { readUpTo: "01" });
  await wait(50);
  account.server.client.core.markers.flush();
  await wait(50);
  expect([account.marker, account.mark]).toEqual(["09", "01"]);
});

test("a client that watches keeps marks on a line that cannot watch, such as long-polling", async () => {
  await start({ watch: true });
  await account.play(["mark elsewhere", "read"], 1000);
  expect([account.marker, account.mark]).toEqual(["02", "01"]);
});
