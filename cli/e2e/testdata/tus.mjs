// The unmodified tus-js-client behind nginx. LIMITED has nginx's default limit of 1 MiB for a body,
// and DOCUMENTED the configuration of the manual.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { statSync } from "node:fs";
import https from "node:https";
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { Upload } from "tus-js-client";

const { LIMITED, DOCUMENTED, TOKEN } = process.env;
const headers = { Authorization: `Bearer ${TOKEN}` };
const file = randomBytes(3 << 20);
const head = (url) => fetch(url, { method: "HEAD", headers });

after(() => https.globalAgent.destroy()); // the client leaves the connection of a refused request open

// send does not retry, so that every refusal shows.
function send(server, options, content = file) {
  return new Promise((resolve, onError) => {
    const upload = new Upload(content, {
      endpoint: `${server}/api/v1/uploads`, headers, retryDelays: null, onError, onSuccess: () => resolve(upload.url), ...options,
    });
    upload.start();
  });
}

async function assertStored(url, content = file) {
  const posted = await fetch(`${DOCUMENTED}/api/v1/rooms/tea/messages`, {
    method: "POST", headers: { ...headers, "Content-Type": "application/json" },
    body: JSON.stringify({ body: "", attachments: [{ id: url.split("/").at(-1) }] }),
  });
  assert.equal(posted.status, 201);
  const back = await fetch(`${DOCUMENTED}/${(await posted.json()).attachments[0].url}`, { headers });
  assert.ok(content.equals(Buffer.from(await back.arrayBuffer())));
}

for (const [name, options] of Object.entries({
  "chunks of 1 MiB": { chunkSize: 1 << 20 },
  "more chunks than a user may make writes": { chunkSize: 16 << 10 },
  "method override": { chunkSize: 512 << 10, overridePatchMethod: true },
  "creation with upload": { chunkSize: 512 << 10, uploadDataDuringCreation: true },
})) {
  test(name, async () => assertStored(await send(LIMITED, options)));
}

test("an empty file", async () => assertStored(await send(LIMITED, {}, Buffer.alloc(0)), Buffer.alloc(0)));

test("one large request needs the documented limit", async () => {
  await assert.rejects(send(LIMITED, {}), (e) => e.originalResponse?.getStatus() === 413 || e.causingError?.code === "EPIPE" || e.causingError?.code === "ECONNRESET");
  await assertStored(await send(DOCUMENTED, {}));
});

test("HEAD passes nginx with any metadata, and termination ends it", async () => {
  for (const [size, kept] of [[1500, true], [3000, false]]) {
    const url = await send(LIMITED, { metadata: { note: "x".repeat(size) } }, Buffer.from("a"));
    const response = await head(url);
    assert.equal(response.status, 200);
    assert.equal(response.headers.has("Upload-Metadata"), kept);
    await Upload.terminate(url, { headers });
    assert.equal((await head(url)).status, 404);
  }
});

test("nginx passes on a request that breaks off, so the upload resumes", async () => {
  const created = await fetch(`${DOCUMENTED}/api/v1/uploads`, { method: "POST", headers: { ...headers, "Upload-Length": file.length } });
  const uploadUrl = new URL(created.headers.get("Location"), created.url).href;
  const lost = https.request(uploadUrl, {
    method: "PATCH", headers: { ...headers, "Content-Type": "application/offset+octet-stream", "Content-Length": file.length, "Upload-Offset": 0 },
  });
  lost.on("error", () => {});
  await new Promise((sent) => lost.write(file.subarray(0, 2 << 20), sent));
  // A HEAD would end the request, so watch the node's disk.
  const part = `${process.env.UPLOADS}/${uploadUrl.split("/").at(-1)}`;
  for (const end = Date.now() + 60_000; !statSync(part, { throwIfNoEntry: false })?.size; await setTimeout(10)) {
    assert.ok(Date.now() < end, "nginx holds the request back");
  }
  lost.destroy();
  assert.ok(Number((await head(uploadUrl)).headers.get("Upload-Offset")) > 0);
  assert.equal(await send(DOCUMENTED, { uploadUrl }), uploadUrl);
  await assertStored(uploadUrl);
});
