// Uploads through a proxy that limits request bodies, to a small tus server on loopback.

import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { Http } from "../src/transport/http.ts";
import { upload } from "../src/transport/upload.ts";

vi.mock("#platform", () => import("../src/transport/platform-node.ts"));

const MiB = 1 << 20;

async function serve(limit: number, refuse: (response: ServerResponse) => void, headers: Record<string, string> = {}) {
  const chunks: number[] = []; // the size of each PATCH
  let [offset, length] = [0, 0];
  const server = createServer((request, response) => {
    const size = Number(request.headers["content-length"] ?? 0);
    request.resume().on("end", () => {
      if (request.method === "POST") [offset, length] = [0, Number(request.headers["upload-length"])];
      if (request.method === "PATCH") chunks.push(size);
      if (size > limit) return refuse(response);
      offset += size;
      response.writeHead(request.method === "POST" ? 201 : 204, { Location: "uploads/U", "Upload-Offset": offset, "Upload-Length": length, ...(offset === length ? headers : {}) }).end();
    });
  });
  await new Promise<void>((listening) => server.listen(0, "127.0.0.1", listening));
  onTestFinished(() => void server.close().closeAllConnections());
  const http = new Http(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  return { chunks, send: (size: number) => upload(http, new Blob([new Uint8Array(size)]), {}, new AbortController().signal) };
}

const html413 = (response: ServerResponse): void => void response.writeHead(413).end("<h1>Request Entity Too Large</h1>");

test("a proxy's 413 makes the chunks smaller, also those of the next file", { timeout: 60_000 }, async () => {
  const { chunks, send } = await serve(MiB, html413);
  await send(2 * MiB + 5);
  await send(MiB + 7);
  expect(chunks).toEqual([2 * MiB + 5, MiB, MiB, 5, MiB, 7]);
});

test("so does a connection that is dropped twice without progress", { timeout: 60_000 }, async () => {
  const { chunks, send } = await serve(MiB, (response) => response.destroy());
  await send(2 * MiB);
  expect(chunks).toEqual([2 * MiB, 2 * MiB, MiB, MiB]);
});

test("a proxy that refuses the smallest chunk is named as the cause", { timeout: 60_000 }, async () => {
  const { chunks, send } = await serve(1000, html413);
  await expect(send(20_000)).rejects.toMatchObject({ code: "proxy_too_large" });
  expect(chunks).toEqual([20_000, 16 << 10]);
});

test("the server's own 413 is final", { timeout: 60_000 }, async () => {
  const { chunks, send } = await serve(MiB, (response) => response.writeHead(413).end('{"code":"too_large","detail":"the quota is used up"}'));
  await expect(send(2 * MiB)).rejects.toMatchObject({ code: "too_large", message: "the quota is used up" });
  expect(chunks).toEqual([2 * MiB]);
});

test("the result says whether metadata was kept", { timeout: 60_000 }, async () => {
  expect(await (await serve(MiB, html413)).send(10)).not.toHaveProperty("metadata_kept");
  expect(await (await serve(MiB, html413, { "Klatch-Metadata-Kept": "true" })).send(10)).toHaveProperty("metadata_kept", true);
});
