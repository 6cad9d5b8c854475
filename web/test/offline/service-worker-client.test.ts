// What a real browser cannot be made to do on demand. keep_test.go has the usual update.

import { signal } from "@preact/signals";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Asked } from "../../src/offline/build.ts";

/** A waiting worker. Without a build it never replies. */
class Worker extends EventTarget {
  state = "installed";
  readonly asked: string[] = [];
  build: string | undefined;

  postMessage({ kind }: Asked, ports: Port[] = []): void {
    this.asked.push(kind);
    if (this.build) ports[0]?.onmessage?.({ data: this.build });
  }

  become(state: string): void {
    this.state = state;
    this.dispatchEvent(new Event("statechange"));
  }
}

interface Port {
  onmessage?: (e: { data: string }) => void;
}

class Channel {
  readonly port1: Port = {};
  readonly port2 = this.port1;
}

async function start(waiting: Worker) {
  const registration = Object.assign(new EventTarget(), { active: new Worker(), waiting: waiting as Worker | null });
  const reload = vi.fn();
  vi.stubGlobal("navigator", { serviceWorker: Object.assign(new EventTarget(), { register: () => Promise.resolve(registration) }) });
  vi.stubGlobal("location", { href: "http://localhost/", reload });
  vi.stubGlobal("document", { querySelectorAll: () => [] });
  vi.stubGlobal("MessageChannel", Channel);
  const { ServiceWorkerClient } = await import("../../src/offline/service-worker-client.ts");
  const newVersion = signal(false);
  await ServiceWorkerClient.start(newVersion, () => undefined);
  return { ServiceWorkerClient, registration, reload, newVersion };
}

beforeEach(() => {
  vi.resetModules();
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("a worker that never replies is offered, and loaded after its activation", async () => {
  const older = new Worker();
  const { ServiceWorkerClient, registration, reload, newVersion } = await start(older);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(newVersion.value).toBe(true);

  const done = ServiceWorkerClient.reload();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(older.asked).toEqual(["build", "serve next", "take over"]);
  expect(reload).not.toHaveBeenCalled();
  registration.waiting = null;
  older.become("activating");
  await done;
  expect(reload).toHaveBeenCalledOnce();
});

test("Reload asks the newer worker that replaces the waiting one", async () => {
  const second = new Worker();
  const { ServiceWorkerClient, registration, reload } = await start(second);
  const done = ServiceWorkerClient.reload();
  const third = Object.assign(new Worker(), { build: "third" });
  registration.waiting = third;
  second.become("redundant");
  await done;
  expect(third.asked).toEqual(["serve next"]);
  expect(reload).toHaveBeenCalledOnce();
});
