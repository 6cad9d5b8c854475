import { afterEach, beforeEach, expect, test, vi } from "vitest";

type Listener = (e: object) => void;

const listeners = new Map<string, Listener>();
const clients = { matchAll: vi.fn(), openWindow: vi.fn() };

beforeEach(async () => {
  vi.resetModules();
  vi.stubGlobal("__NAMED__", []);
  vi.stubGlobal("self", { clients, addEventListener: (type: string, on: Listener) => listeners.set(type, on) });
  await import("../../src/offline/service-worker.ts");
});

afterEach(() => vi.unstubAllGlobals());

async function click(): Promise<() => void> {
  const close = vi.fn();
  let done: Promise<unknown> | undefined;
  listeners.get("notificationclick")!({ notification: { close, data: "#/room/R" }, waitUntil: (p: Promise<unknown>) => (done = p) });
  await done;
  return close;
}

test("a click on a notification opens the room in the page that is there", async () => {
  const page = { focus: vi.fn(), postMessage: vi.fn() };
  clients.matchAll.mockResolvedValue([page]);
  expect(await click()).toHaveBeenCalled();
  expect(page.postMessage).toHaveBeenCalledWith({ kind: "open", href: "#/room/R" });
  expect(page.focus).toHaveBeenCalled();
  expect(clients.openWindow).not.toHaveBeenCalled();
});

test("or else in a new one", async () => {
  clients.matchAll.mockResolvedValue([]);
  await click();
  expect(clients.openWindow).toHaveBeenCalledWith("/#/room/R");
});

test("under a path, too", async () => {
  vi.resetModules();
  vi.stubGlobal("location", new URL("http://localhost/chat/sw.js"));
  await import("../../src/offline/service-worker.ts");
  clients.matchAll.mockResolvedValue([]);
  await click();
  expect(clients.openWindow).toHaveBeenCalledWith("/chat/#/room/R");
});
