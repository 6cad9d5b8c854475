// The packed package in Node.js, against a real server. client_test.go compiles this with the package's own types.

import { createApi, createClient, type Client } from "@klatch/client";
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, request } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, test } from "node:test";
import { jwt, Server, until } from "./server.js";

const numbers = (n: number): string[] => Array.from({ length: n }, (_, i) => String(i));
const stored = async (client: Client, room: string): Promise<string[]> => (await client.api.messages(room)).items.map((m) => m.body);

describe("the packed client", { concurrency: true }, () => {
  test("messages, a stream, counts and Seen are right after kill -9", async (t) => {
    const server = await new Server(t).start();
    const [ada, room] = await server.connect(jwt("ada"));
    const [bob] = await server.connect(jwt("bob"));
    const heard: string[] = [];
    bob.on("message_complete", (m) => heard.push(m.body));
    const timeline = bob.timeline(room);
    for (const store of [timeline, bob.inbox, ada.inbox]) store.subscribe(() => undefined);

    const first = await ada.send(room, { body: "before", data: { step: 1 } });
    const writer = ada.stream(room);
    writer.append("grüße ");
    await until(timeline, ({ messages }) => messages[1]?.body === "grüße ");
    bob.markRead(room, first.id);
    await server.kill();
    const sent = numbers(5).map((body) => ada.send(room, body));
    writer.append("😀 ");
    await server.start();
    await Promise.all(sent);
    await until(timeline, ({ messages }) => messages[1]?.body === "grüße 😀 " && messages[1].stream === "open");
    assert.equal((await writer.pipe(["done"])).stream, "finished");
    await ada.edit(first, { data: { step: 2 } });
    await ada.delete(await sent[4]!);

    const want = ["before", "grüße 😀 done", "0", "1", "2", "3", ""];
    const { messages } = await until(timeline, (s) => s.messages[6]?.deleted);
    assert.deepEqual([messages.map((m) => m.body), await stored(bob, room), messages[0]!.data], [want, want, { step: 2 }]);
    assert.deepEqual(heard.filter((body) => body !== "4"), ["before", "0", "1", "2", "3", "grüße 😀 done"]);
    await until(bob.inbox, ({ entries: [e] }) => e?.unread === 5 && e.last_message?.body === "3");
    await until(ada.inbox, ({ entries: [e] }) => e?.partner_read === first.id && !e.seen);
    bob.markRead(room);
    await until(ada.inbox, ({ entries: [e] }) => e?.seen && e.partner?.username === "bob");
  });

  test("tokens are replaced before they expire, and after", async (t) => {
    const server = await new Server(t).start();
    const [bob, room] = await server.connect(jwt("bob"));
    for (const expiresIn of [2, -27]) {
      let tokens = 0;
      const [ada] = await server.connect(() => jwt("ada", ++tokens === 1 ? expiresIn : 3600));
      let sessions = 0;
      ada.on("ready", () => sessions++);
      await until(ada.status, (status) => tokens > 1 && sessions > 0 && status === "online");
      await bob.send(room, `after ${expiresIn}`);
      await until(ada.timeline(room), ({ messages }) => messages.at(-1)?.body === `after ${expiresIn}`);
    }

    let calls = 0;
    const api = createApi({ url: server.url, token: () => (calls++ === 0 ? "revoked" : jwt("ada")) });
    assert.equal((await api.me()).username, "ada");
    await assert.rejects(createClient({ url: server.url, token: jwt("ada", -60) }).connect(), { code: "unauthorized" });
  });

  test("the outbox waits for the rate limit, and keeps the order", async (t) => {
    const server = await new Server(t, "10/s,burst=3").start();
    const [ada, room] = await server.connect(jwt("ada"));
    const began = performance.now();
    await Promise.all(numbers(15).map((body) => ada.send(room, body)));
    assert.ok(performance.now() - began > 1000, "the limit did not apply");
    assert.deepEqual(await stored(ada, room), numbers(15));
  });

  test("a file is uploaded, and its URL works without a token", async (t) => {
    const server = await new Server(t).start();
    const [ada, room] = await server.connect(jwt("ada"));
    const file = await ada.upload(new Blob(["tea at four"], { type: "text/plain" }), { name: "plan.txt" });
    const { id } = await ada.send(room, { body: "", attachments: [file] });
    const url = await until(ada.fileUrl((await ada.api.message(room, id)).attachments![0]!.url), Boolean);
    assert.equal(await (await fetch(url!)).text(), "tea at four");
    await assert.rejects(ada.upload(new Blob(["x"]), { signal: AbortSignal.abort() }), { name: "AbortError" });

    await server.kill();
    const ended = assert.rejects(ada.upload(new Blob(["x"])), { code: "closed" });
    await until(ada.status, (status) => status === "waiting");
    ada.close();
    await ended; // and its retries must not keep this process alive
  });

  test("long-polling takes over behind a proxy without WebSockets", async (t) => {
    const server = await new Server(t).start();
    const [bob, room] = await server.connect(jwt("bob"));
    const proxy = createServer((from, to) => {
      const forward = request(server.url + from.url, { method: from.method, headers: from.headers }, (r) => r.pipe(to.writeHead(r.statusCode!, r.headers)));
      from.pipe(forward.on("error", () => to.destroy()));
    });
    await once(proxy.on("upgrade", (_, socket) => socket.destroy()).listen(0, "127.0.0.1"), "listening");
    const ada = createClient({ url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, token: () => jwt("ada") });
    t.after(() => {
      ada.close();
      proxy.close().closeAllConnections();
    });
    const writer = ada.stream(room);
    writer.append("slowly");
    await until(bob.timeline(room), ({ messages }) => messages[0]?.body === "slowly");
    await writer.finish();
    await until(ada.timeline(room), ({ messages }) => messages[0]?.stream === "finished");
  });
});
