// A fleet of two unmodified Node.js servers and the Go server of fleet_test.go, on one Redis.
// The same checks run with each of them as the sender.
import assert from "node:assert/strict";
import { once, setMaxListeners } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { createAdapter } from "@socket.io/redis-adapter";
import { Emitter } from "@socket.io/redis-emitter";
import Redis from "ioredis";
import { createClient } from "redis";
import { Emitter as EmitterV4 } from "redis-emitter-v4";
import { Server } from "socket.io";
import { io } from "socket.io-client";

setMaxListeners(100); // each namespace adds listeners to the Redis clients

const limit = { timeout: 60_000 };
const timeout = 30_000;
const cleanups = [];
after(async () => {
  for (const cleanup of cleanups.reverse()) await cleanup();
});

async function nodeRedis() {
  const client = createClient({ url: process.env.REDIS, socket: { reconnectStrategy: 50 } }).on("error", () => {});
  cleanups.push(() => client.destroy());
  return client.connect();
}

function ioRedis() {
  const client = new Redis(process.env.REDIS, { retryStrategy: () => 50, maxRetriesPerRequest: null }).on("error", () => {});
  cleanups.push(() => client.disconnect());
  return client;
}

// startNode starts a server with the same handlers as the one in Go.
async function startNode(name, pub, sub, options) {
  const http = createServer().listen(0, "127.0.0.1");
  await once(http, "listening");
  const server = new Server(http, { adapter: createAdapter(pub, sub, { requestsTimeout: timeout, ...options }) });
  cleanups.push(() => http.close().closeAllConnections());
  const welcome = (socket) => {
    socket.data = { server: name };
    socket.join(socket.handshake.auth.rooms);
    socket.on("rooms", (ack) => ack([...socket.rooms].slice(1).map(String)));
    socket.on("say", (room, text) => socket.to(room).emit("said", text));
    socket.emit("welcome");
  };
  server.on("connection", welcome);
  server.of(/^\/tenant/).on("connection", welcome);
  server.on("echo", (value, ack) => ack({ server: name, value }));
  server.on("tell", (room, value) => server.local.to(room).emit("told", value));
  return { name, server, url: `http://127.0.0.1:${http.address().port}` };
}

const a = await startNode("a", await nodeRedis(), await nodeRedis());
const b = await startNode("b", ioRedis(), ioRedis(), { publishOnSpecificResponseChannel: true });
const servers = [a, b, { name: "go", url: process.env.SERVER }];
const redis = await nodeRedis();
const emitter = new Emitter(redis);

const control = io(process.env.SERVER + "/control", { forceNew: true });
cleanups.push(() => control.close());

// go makes the Go server run an operation, and returns its result.
async function go(operation, selection = {}, ...args) {
  const { result, error } = await control.emitWithAck(operation, selection, ...args);
  if (error) throw Object.assign(new Error(error), { result });
  return result;
}

// goOperator is what server.to(rooms).except(except) is for a Node.js server.
function goOperator(selection) {
  const call = (operation) => (...args) => go(operation, selection, ...args);
  return {
    except: (room) => goOperator({ ...selection, except: [String(room)] }),
    timeout: (timeout) => goOperator({ ...selection, timeout }),
    get volatile() {
      return goOperator({ ...selection, volatile: true });
    },
    get local() {
      return goOperator({ ...selection, local: true });
    },
    emit: call("emit"), emitWithAck: call("emitWithAck"), fetchSockets: call("fetchSockets"),
    socketsJoin: call("join"), socketsLeave: call("leave"), disconnectSockets: call("disconnectSockets"),
  };
}

const fromNode = (sender) => (rooms, namespace = "/") => sender.of(namespace).to(rooms);
const fromGo = (rooms, namespace = "/") => goOperator({ namespace, rooms: [rooms].flat().map(String) });
const peers = { "Node.js with redis": fromNode(a.server), "Node.js with ioredis": fromNode(b.server), Go: fromGo };
const senders = { ...peers, emitter: fromNode(emitter), "emitter 4": fromNode(new EmitterV4(redis)) };

async function until(holds) {
  for (const deadline = Date.now() + timeout; !(await holds()); await sleep(10)) assert.ok(Date.now() < deadline, `timeout: ${holds}`);
}

const subscribed = (namespace, count) =>
  until(async () => (await redis.sendCommand(["PUBSUB", "NUMSUB", `socket.io-request#${namespace}#`]))[1] === count);

// connect returns one client on each server. Each records its events in got.
async function connect(t, rooms, namespace = "/") {
  const clients = await Promise.all(servers.map(async ({ name, url }) => {
    const client = io(url + namespace, { forceNew: true, reconnection: false, transports: ["websocket"], auth: { rooms }, query: { q: name } });
    t.after(() => client.close());
    await once(client, "welcome");
    return Object.assign(client, { server: name, got: [] }).onAny((...event) => client.got.push(event));
  }));
  await subscribed(namespace, 3);
  return clients;
}

// received returns the events of each client, once all that a sender has emitted has arrived.
async function received(to, clients) {
  const ends = clients.map((client) => once(client, "end"));
  await to(clients.map((client) => client.id), clients[0].nsp).emit("end");
  await Promise.all(ends);
  return clients.map((client) => client.got.splice(0).slice(0, -1));
}

let count = 0;
const unique = () => `room ${count++}`;
const thrice = (events) => [events, events, events];
const each = (all, name, body) => {
  for (const [sender, to] of Object.entries(all)) test(`${sender}: ${name}`, limit, (t) => body(t, to, sender));
};

each(senders, "a broadcast selects sockets, each once", async (t, to) => {
  const [x, y, z] = [unique(), unique(), unique()];
  const clients = [...await connect(t, [x, y]), ...await connect(t, [y, z]), ...await connect(t, [])];
  await to(x).emit("one room");
  await to([x, y]).emit("two rooms");
  await to(y).except(z).emit("except");
  await to([]).except(x).emit("all but");
  assert.deepEqual((await received(to, clients)).map((events) => events.flat()), [
    ...thrice(["one room", "two rooms", "except"]), ...thrice(["two rooms", "all but"]), ...thrice(["all but"]),
  ]);
});

each(senders, "a volatile event reaches clients that keep up", async (t, to) => {
  const clients = await connect(t, ["volatile"]);
  await until(async () => {
    await to("volatile").volatile.emit("position");
    return clients.every((client) => client.got.length > 0);
  });
  await received(to, clients);
});

each(senders, "values arrive alike on all servers", async (t, to, sender) => {
  const clients = await connect(t, ["values"]);
  const dates = [0, 1_700_000_000_000, 1_700_000_000_123, -1, 2e13 + 5, 8.64e15, -7e13].map((ms) => new Date(ms));
  const numbers = [0, -1, 127, 128, -33, 255, 65_536, 2 ** 32, -(2 ** 40), Number.MAX_SAFE_INTEGER, 0.1, -1.5e-7, 3.25];
  const plain = { z: numbers, a: ["", "é😀\u0000\"\\\u2028", "x".repeat(70_000)], empty: [{}, []], yes: true, no: null, many: Array(20).fill(1) };
  const binary = [Buffer.from([0, 255]), { nested: [Buffer.alloc(0), Buffer.alloc(70_000, 7)] }];
  await to("values").emit("plain", plain);
  await to("values").emit("binary", ...binary);
  await to("values").emit("dates", dates);
  await to("values").emit("undefined", undefined, [undefined], { gone: undefined }, NaN);
  const want = [["plain", plain], ["binary", ...binary], ["dates", dates.map((d) => d.toISOString())], ["undefined", null, [null], {}, null]];
  if (sender !== "Go") {
    await to("values").emit(7, new Uint8Array([1, 2]).buffer);
    want.push([7, Buffer.from([1, 2])]);
  }
  assert.deepEqual(await received(to, clients), thrice(want));
});

test("Go: its own types arrive alike on all servers", limit, async (t) => {
  const clients = await connect(t, []);
  await go("emitStruct");
  const got = await received(fromGo, clients);
  assert.deepEqual(got, thrice([["struct", { z: "2026-01-02T03:04:05Z", a: Buffer.from([1, 2, 3]), nil: null, large: 2 ** 63 }]]));
  assert.deepEqual(got.map((events) => Object.keys(events[0][1])), thrice(["z", "a", "nil", "large"]));
});

each(senders, "numeric rooms", async (t, to) => {
  const clients = [...await connect(t, [42, -1.5]), ...await connect(t, ["042", 7])];
  await to(42).emit("number");
  await to([-1.5, 7]).except(7).emit("except");
  await to("042").emit("text");
  await to([undefined]).emit("nobody");
  assert.deepEqual(await received(to, clients), [...thrice([["number"], ["except"]]), ...thrice([["text"]])]);
});

each(senders, "join, leave and disconnect", async (t, to) => {
  const room = unique();
  const [chosen, others] = [await connect(t, [room]), await connect(t, [])];
  const rooms = (clients) => Promise.all(clients.map((client) => client.emitWithAck("rooms")));
  const roomsBecome = (want) => until(async () => JSON.stringify(await rooms(chosen)) === JSON.stringify(thrice(want)));
  await to(room).socketsJoin(["x", "y"]);
  await roomsBecome([room, "x", "y"]);
  await to(room).socketsLeave(["x"]);
  await roomsBecome([room, "y"]);
  const reasons = chosen.map((client) => once(client, "disconnect"));
  await to(room).disconnectSockets(true);
  assert.deepEqual((await Promise.all(reasons)).map(([reason]) => reason), thrice("io server disconnect"));
  assert.deepEqual(await rooms(others), thrice([]));
});

each(senders, "dynamic namespaces are separate", async (t, to) => {
  const name = `/tenant-${count++}`;
  const [inside, beside] = [await connect(t, ["x"], name), await connect(t, ["x"], `${name}.x`)];
  await to("x", name).emit("hello");
  assert.deepEqual(await received(to, inside), thrice([["hello"]]));
  assert.deepEqual(await received(to, beside), thrice([]));
  inside[2].close();
  await subscribed(name, 2); // else the others would wait for the Go server
});

each(peers, "acknowledgements", async (t, to) => {
  const room = unique();
  const clients = await connect(t, [room]);
  for (const client of clients) {
    client.on("vote", (data, ack) => ack({ server: client.server, data }));
    client.on("nothing", (ack) => ack());
  }
  const data = Buffer.from([1, 2]);
  const votes = await to(room).timeout(timeout).emitWithAck("vote", data);
  assert.deepEqual(votes.sort((x, y) => x.server.localeCompare(y.server)), servers.map(({ name }) => ({ server: name, data })));
  assert.deepEqual((await to(room).timeout(timeout).emitWithAck("nothing")).map((ack) => ack ?? null), thrice(null));
  assert.deepEqual(await to(unique()).timeout(timeout).emitWithAck("vote"), []);
  await assert.rejects(to(room).timeout(100).emitWithAck("ignored"), /timed out|deadline exceeded/);
});

each(peers, "fetchSockets", async (t, to) => {
  const room = unique();
  const clients = await connect(t, [room, 5]);
  await connect(t, []);
  const sockets = await to(room).fetchSockets();
  assert.equal(sockets.length, 3);
  for (const client of clients) {
    const { rooms, data, handshake } = sockets.find(({ id }) => id === client.id);
    assert.deepEqual([...rooms].map(String), [client.id, room, "5"]);
    assert.deepEqual(data, { server: client.server });
    assert.deepEqual([handshake.auth, handshake.query.q, handshake.address], [{ rooms: [room, 5] }, client.server, "127.0.0.1"]);
    assert.equal(`http://${handshake.headers.host}`, servers.find(({ name }) => name === client.server).url);
    assert.ok(Math.abs(Date.now() - handshake.issued) < limit.timeout && handshake.url.startsWith("/socket.io/?"));
  }
});

each(peers, "local stays on its server", async (t, to) => {
  const room = unique();
  const clients = await connect(t, [room]);
  await to(room).local.emit("here");
  assert.equal((await received(to, clients)).flat().length, 1);
  assert.equal((await to(room).local.fetchSockets()).length, 1);
});

test("a client's broadcast leaves out only that client", limit, async (t) => {
  const clients = await connect(t, ["chat"]);
  for (const client of clients) client.emit("say", "chat", client.server);
  await until(() => clients.every((client) => client.got.length >= 2));
  assert.deepEqual(clients.map((client) => client.got.map(([, text]) => text).sort()), [["b", "go"], ["a", "go"], ["a", "b"]]);
});

test("Node.js controls a socket of the Go server", limit, async (t) => {
  const client = (await connect(t, ["mine"]))[2].on("ping", (ack) => ack("pong"));
  const [socket] = await a.server.in(client.id).fetchSockets();
  assert.equal(await socket.timeout(timeout).emitWithAck("ping"), "pong");
  assert.ok((await a.server.of("/").adapter.allRooms()).has(client.id));
  socket.disconnect();
  assert.equal((await once(client, "disconnect"))[0], "io server disconnect");
});

test("serverSideEmit", limit, async (t) => {
  const value = { n: 1, data: Buffer.from([1, 2]) };
  const inJSON = JSON.parse(JSON.stringify(value));
  const byServer = (acks) => Object.fromEntries(acks.map(({ server, value }) => [server, value]));
  const clients = await connect(t, ["told"]);
  assert.deepEqual(byServer(await a.server.serverSideEmitWithAck("echo", value)), { b: inJSON, go: inJSON });
  assert.deepEqual(byServer(await b.server.serverSideEmitWithAck("echo", value)), { a: inJSON, go: inJSON });
  assert.deepEqual(byServer(await go("serverSideEmitWithAck", {}, "echo", value)), { a: value, b: value });
  a.server.serverSideEmit("tell", "told", "a");
  emitter.serverSideEmit("tell", "told", "emitter");
  await go("serverSideEmit", {}, "tell", "told", "go");
  await until(() => clients.flatMap((client) => client.got).length >= 7);
  assert.deepEqual(clients.map((client) => client.got.map(([, from]) => from).sort()), [["emitter", "go"], ["a", "emitter", "go"], ["a", "emitter"]]);
});

test("a restart of Redis", limit, async (t) => {
  const clients = await connect(t, ["outage"]);
  const local = clients[2].on("vote", (ack) => ack("local"));
  await go("killRedis");
  await fromGo("outage").emit("during");
  await until(() => local.got.length === 1);
  await assert.rejects(fromGo("outage").fetchSockets(), (e) => /no connection to Redis/.test(e.message) && e.result[0].id === local.id);
  await assert.rejects(fromGo("outage").emitWithAck("vote"), (e) => /no connection to Redis/.test(e.message) && e.result[0] === "local");

  await go("restartRedis");
  await subscribed("/", 3);
  // A server subscribes to broadcasts apart from requests, and perhaps later.
  await until(async () => {
    emitter.to("outage").emit("probe");
    return clients.every((client) => client.got.some(([name]) => name === "probe"));
  });
  await received(senders.emitter, clients);
  await until(async () => (await fromGo("outage").fetchSockets().catch(() => [])).length === 3);
  await received(fromGo, clients); // the others may still receive the event of the outage
  for (const to of Object.values(senders)) {
    await to("outage").emit("after", Buffer.from([1]));
    assert.deepEqual(await received(to, clients), thrice([["after", Buffer.from([1])]]));
  }
  for (const to of Object.values(peers)) assert.equal((await to("outage").fetchSockets()).length, 3);
});
