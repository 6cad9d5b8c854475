import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { WebSocketServer } from "ws";
import { createWebSocket } from "../src/transport/platform-node.ts";

vi.unmock("ws");

test("a closed connection ends although the server is silent, so that the process can exit", async () => {
  const server = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  server.on("connection", (peer) => peer.pause());
  onTestFinished(() => {
    vi.useRealTimers();
    for (const peer of server.clients) peer.terminate();
    server.close();
  });
  await once(server, "listening");
  const socket = createWebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`, "klatch.v1.json") as WebSocket;
  await new Promise((resolve) => (socket.onopen = resolve));

  vi.useFakeTimers({ toFake: ["setTimeout"] });
  const closed = new Promise<CloseEvent>((resolve) => (socket.onclose = resolve));
  socket.close(1000);
  vi.advanceTimersByTime(30_000);
  expect((await closed).code).toBe(1006);
});
