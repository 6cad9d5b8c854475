// Run by internal/node: an unmodified emitter and server reach the clients of two klatch nodes.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { createAdapter } from "@socket.io/redis-adapter";
import { Emitter } from "@socket.io/redis-emitter";
import { createClient } from "redis";
import { Server } from "socket.io";
import { io } from "socket.io-client";

const { REDIS, NODE_A, NODE_B, MEMBER, STRANGER } = process.env;
const connectRedis = () => createClient({ url: REDIS, socket: { reconnectStrategy: 50 } }).on("error", () => {}).connect();
const emitter = new Emitter(await connectRedis(), { key: "shop" });
const fleet = new Server(createServer(), { adapter: createAdapter(await connectRedis(), await connectRedis(), { key: "shop", requestsTimeout: 30_000 }) });

// ask makes the Go test do something, and waits until it has.
const lines = createInterface({ input: process.stdin });
async function ask(what) {
  console.log(what);
  await once(lines, "line");
}

async function connect(url, token) {
  const client = io(url, { forceNew: true, reconnection: false, transports: ["websocket"], auth: { token } });
  await once(client, "ready");
  client.got = [];
  for (const name of ["shipped", "note", "message"]) client.on(name, (...args) => client.got.push([name, ...args]));
  return client;
}
const clients = [await connect(NODE_A, MEMBER), await connect(NODE_B, MEMBER), await connect(NODE_B, STRANGER)];

// received repeats a marker until each client has it, and returns what they got before.
let markers = 0;
async function received(sender) {
  const marker = `marker ${markers++}`;
  let missing = clients.length;
  for (const client of clients) client.once(marker, () => missing--);
  for (; missing > 0; await sleep(10)) sender.emit(marker);
  return clients.map((client) => client.got.splice(0));
}

async function deliversOnce() {
  for (const sender of [emitter, fleet]) {
    await received(sender);
    sender.to(["7", "key:7"]).emit("shipped", { label: Buffer.from([1, 2]), at: new Date(0), gone: undefined });
    sender.to(7).emit("message", { body: "forged" });
    sender.to("sub:stranger").emit("note", "text");
    const shipped = [["shipped", { label: Buffer.from([1, 2]), at: "1970-01-01T00:00:00.000Z" }]];
    assert.deepEqual(await received(sender), [shipped, shipped, [["note", "text", null]]]);
  }
}
await deliversOnce();

// The fleet does not wait for klatch.
assert.deepEqual(await fleet.fetchSockets(), []);
assert.deepEqual(await fleet.timeout(30_000).emitWithAck("vote"), []);

// The last event of this client was a marker, which is only a string. It still recovers.
const [first, second] = clients;
const post = async (body) => assert.ok((await second.emitWithAck("post", { room: "7", body })).ok);
const bodies = () => first.got.map(([, { body }]) => body);
await Promise.all([once(first, "disconnect"), first.io.engine.close()]);
await post("missed");
await once(first.connect(), "message");
assert.ok(first.recovered);

await ask("kill");
await Promise.all([once(first, "message"), post("without Redis")]);
assert.deepEqual(bodies(), ["missed", "without Redis"]);
await ask("restart");
await deliversOnce();
console.log("done");
process.exit(0);
