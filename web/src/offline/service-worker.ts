// The service worker: keeps the files of one build, whole or not at all, and answers with them. The build gives it
// their names, so that each build's worker is another file, which is how browsers notice.
//
// A page of an older build that is still open finds its files in that build's cache, which stays as long as a page
// holds its lock. The API is none of its business.
//
// Reload does not depend on activation. After skipWaiting, Chromium activates a worker only once the old one is idle,
// and asks the old one to stop only once: a slow download, or a request that restarts it, delays activation by
// 30 seconds to 5 minutes. A navigation that coincides with activation can hang. So the new worker puts its page into
// a cache that the old one serves from, and the new page asks it to take over after it has loaded.

import { base } from "./base-path.ts";
import { buildOf, cachePrefix, isCommon, lockOf, type Asked } from "./build.ts";
import { handleNotifications } from "./service-worker-notifications.ts";

interface Extendable extends Event {
  waitUntil(p: Promise<unknown>): void;
}

interface Fetched extends Extendable {
  readonly request: Request;
  respondWith(r: Promise<Response>): void;
}

interface Messaged extends Extendable {
  readonly data: Asked;
  readonly ports: readonly MessagePort[];
}

interface Scope {
  readonly registration: ServiceWorkerRegistration;
  readonly clients: { claim(): Promise<void> };
  skipWaiting(): Promise<void>;
  addEventListener(type: "install" | "activate", on: (e: Extendable) => void): void;
  addEventListener(type: "fetch", on: (e: Fetched) => void): void;
  addEventListener(type: "message", on: (e: Messaged) => void): void;
}

/** Put here by the build: all files, those that the page names, and the page's hash (SHA-256), which its name does not hold. */
declare const __FILES__: string[];
declare const __NAMED__: string[];
declare const __PAGE_HASH__: string;

const worker = self as unknown as Scope;
const build = buildOf(__NAMED__);
const cacheName = cachePrefix + build;
/** Holds the page of the waiting worker, from its installation until activation. */
const nextCache = `${cachePrefix}next`;

worker.addEventListener("install", (e) => e.waitUntil(install()));
worker.addEventListener("activate", (e) => e.waitUntil(caches.delete(nextCache).then(tidy).then(() => worker.clients.claim()))); // a first visit needs the cache too
worker.addEventListener("message", (e) => e.waitUntil(respond(e)));
worker.addEventListener("fetch", (e) => {
  const { request } = e;
  const url = new URL(request.url);
  if (request.method !== "GET" || url.origin !== location.origin || !url.pathname.startsWith(base)) return;
  const name = url.pathname.slice(base.length);
  if (request.mode === "navigate" && name === "") e.respondWith(page(e));
  else if (/^[\w.-]+-[0-9a-f]{12}\.\w+$/.test(name)) e.respondWith(file(request));
});

handleNotifications(__FILES__.find((name) => name.startsWith("icon192-")) ?? "");

async function respond({ data, ports }: Messaged): Promise<void> {
  if (data.kind === "serve next") await serveNext();
  else if (data.kind === "take over") await worker.skipWaiting();
  else if (data.kind === "tidy") await tidy();
  ports[0]?.postMessage(build);
}

/** Makes this build the one that the next navigation loads, whichever worker serves it. */
async function serveNext(): Promise<void> {
  const own = await cachedPage(cacheName);
  if (!own) throw new Error("the page is not in the cache");
  await (await caches.open(nextCache)).put(base, own);
}

/** Nodes may be of two builds while they are exchanged: a page of another one than ours is refused. */
async function fetchPage(): Promise<Response> {
  const got = await fetch(new Request(base, { cache: "reload" })); // with credentials: a proxy may need them
  const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", await got.clone().arrayBuffer()));
  const hash = Array.from(digest, (b) => b.toString(16).padStart(2, "0")).join("");
  if (!got.ok || hash !== __PAGE_HASH__) throw new Error("the page is of another build");
  return got;
}

async function install(): Promise<void> {
  const cache = await caches.open(cacheName);
  const got = await fetchPage();
  await cache.addAll(__FILES__.filter((f) => isCommon(f, "en")).map((f) => base + f));
  await cache.put(base, got);
  if (worker.registration.active) await serveNext(); // for the browser's own reload too
}

async function page(e: Fetched): Promise<Response> {
  const cached = (await cachedPage(nextCache)) ?? (await cachedPage(cacheName));
  if (cached?.headers.has("Permissions-Policy")) e.waitUntil(renewPage().catch(() => undefined)); // the next start tries again
  return cached ?? fetch(e.request);
}

/** The cache has a proxy's headers too. Without this, one that forbade the microphone would stay until the next build. */
async function renewPage(): Promise<void> {
  const got = await fetchPage();
  await (await caches.open(cacheName)).put(base, got);
}

function cachedPage(cache: string): Promise<Response | undefined> {
  return caches.match(base, { cacheName: cache, ignoreVary: true });
}

async function file(request: Request): Promise<Response> {
  const cached = await caches.match(request.url, { ignoreVary: true });
  if (cached) return cached;
  const got = await fetch(request);
  // A language from the settings, which `install` does not know of.
  if (got.ok && __FILES__.some((f) => request.url.endsWith(`/${f}`))) await caches.open(cacheName).then((cache) => cache.put(request.url, got.clone())).catch(() => undefined);
  return got;
}

/** Removes the caches of builds of which no page lives; one that is being installed is not old. */
async function tidy(): Promise<void> {
  const { installing, waiting } = worker.registration;
  if (installing || waiting) return;
  const { held = [] } = (await navigator.locks.query()) ?? {};
  const alive = new Set(held.map((l) => l.name));
  for (const name of await caches.keys()) {
    const other = name.startsWith(cachePrefix) && name !== cacheName;
    if (other && !alive.has(lockOf(name.slice(cachePrefix.length)))) await caches.delete(name);
  }
}
