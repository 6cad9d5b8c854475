// The page's side of the service worker (service-worker.ts): registers it, tells when another build waits, and lets it in.

import type { Signal } from "@preact/signals";
import { base } from "./base-path.ts";
import { buildOf, cachePrefix, lockOf, type Asked, type Clicked } from "./build.ts";

const lookEvery = 3_600_000;
/** A worker whose request fails never replies. */
const replyTimeout = 10_000;

let registration: ServiceWorkerRegistration | undefined;

export const ServiceWorkerClient = {
  /** From now on the next start is served from here. newVersion becomes true when that would be another page. goTo follows a notification. */
  async start(newVersion: Signal<boolean>, goTo: (href: string) => void): Promise<void> {
    if (registration || !navigator.serviceWorker) return; // plain http, or a browser's private window
    const build = buildOf(named());
    void navigator.locks?.request(lockOf(build), { mode: "shared" }, () => new Promise(() => undefined)); // for as long as this page lives
    registration = await navigator.serviceWorker.register(`${base}sw.js`, { updateViaCache: "none" });
    watch(registration, build, newVersion);
    navigator.serviceWorker.addEventListener("message", ({ data }: MessageEvent<Clicked>) => {
      if (data.kind === "open") goTo(data.href);
    });
    setInterval(() => void ServiceWorkerClient.update().catch(() => undefined), lookEvery);
    registration.active?.postMessage({ kind: "tidy" } satisfies Asked);
  },

  /** Has the browser look for another build. Returns false if there is no service worker. */
  async update(): Promise<boolean> {
    await registration?.update();
    return registration !== undefined;
  },

  /** Returns the cache of this page's build, if a service worker serves from it. */
  cache: (): Promise<Cache> | undefined => registration && caches.open(cachePrefix + buildOf(named())),

  /** Loads the other build. It does not wait for the browser to activate that build's worker: see worker.ts. */
  async reload(): Promise<void> {
    while (registration?.waiting) {
      const { waiting } = registration;
      // It may be activated meanwhile, or replaced by a newer one.
      const changed = new Promise<void>((resolve) => waiting.addEventListener("statechange", () => resolve(), { once: true }));
      if (await Promise.race([ask(waiting, "serve next"), changed])) break;
      takeOver(waiting);
      await changed;
    }
    location.reload();
  },
};

/** Sends a request to a worker. Returns its reply, which is its build, or undefined after the timeout. */
function ask(worker: ServiceWorker, kind: Asked["kind"]): Promise<string | undefined> {
  return new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = ({ data }: MessageEvent<string>) => resolve(data);
    setTimeout(() => resolve(undefined), replyTimeout);
    worker.postMessage({ kind } satisfies Asked, [port2]);
  });
}

function takeOver(worker: ServiceWorker): void {
  if (worker.state === "installed") worker.postMessage({ kind: "take over" } satisfies Asked);
}

/** The scripts that this page names. */
function named(): string[] {
  return [...document.querySelectorAll("script[src]")].map((e) => e.getAttribute("src")!);
}

function watch(r: ServiceWorkerRegistration, build: string, newVersion: Signal<boolean>): void {
  const compare = async (w: ServiceWorker): Promise<void> => {
    if ((await ask(w, "build")) === build) takeOver(w); // after Reload, this page's own worker still waits
    else newVersion.value = true;
  };
  const follow = (w: ServiceWorker | null): void => {
    const check = (): void => {
      // Without an active worker this is the first one, which the running page registered.
      if (w?.state === "installed" && r.active) void compare(w);
    };
    check();
    w?.addEventListener("statechange", check);
  };
  follow(r.waiting);
  follow(r.installing);
  r.addEventListener("updatefound", () => follow(r.installing));
  // A page of the new build has let it in.
  navigator.serviceWorker.addEventListener("controllerchange", () => {
    const { controller } = navigator.serviceWorker;
    if (controller) void compare(controller);
  });
}
