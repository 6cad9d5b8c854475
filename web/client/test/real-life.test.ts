import { signal } from "@preact/signals-core";
import { afterEach, expect, test, vi } from "vitest";
import { bindMedia } from "../src/index.ts";
import { createStore } from "../src/store.ts";
import { newNonce } from "../src/sync/outbox.ts";
import { FakeServer, problem, wait } from "./fake-server.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test.each(["<html>502</html>", "Bad Gateway", '{"error":502}', "", problem(502, "down")])("the client outlasts a token route that returns %s", async (page) => {
  vi.useFakeTimers();
  const until = Date.now() + 5000;
  const server = new FakeServer({ token: () => (Date.now() < until ? page : "T\n") });
  server.client.on("error", () => undefined);
  for (let i = 0; i < 600 && server.sockets.length === 0; i++) await wait(100);
  await server.accept();
  expect([server.socket.sent[0]!["token"], server.client.status.getSnapshot()]).toEqual(["T", "online"]);
  server.client.close();
});

test("nonces need no crypto", () => {
  vi.stubGlobal("crypto", undefined);
  expect(new Set(Array.from({ length: 100 }, newNonce)).size).toBe(100);
});

/** Like a browser's, it rewinds and pauses at a new `src`. */
class Player extends EventTarget {
  currentTime = 0;
  paused = true;
  url = "";

  set src(url: string) {
    Object.assign(this, { url, currentTime: 0, paused: true });
  }

  async play(): Promise<void> {
    this.paused = false;
  }
}

test("a player keeps its position when its URL is renewed", () => {
  const [player, url] = [new Player(), signal<string | undefined>("1")];
  bindMedia(player, createStore(() => url.value));
  player.currentTime = 7;
  url.value = "2";
  void player.play();
  url.value = "3";
  expect(player).toMatchObject({ url: "2", currentTime: 7, paused: false });
  player.dispatchEvent(new Event("error"));
  expect(player).toMatchObject({ url: "3", currentTime: 7, paused: false });
  url.value = undefined; // the user has changed
  expect(player).toMatchObject({ url: "", paused: true });
});
