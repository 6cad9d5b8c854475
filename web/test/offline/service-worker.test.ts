import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { noteAlerted, savePushWords } from "../../src/offline/push-handover.ts";
import { stubCaches } from "../fake-caches.ts";

type Listener = (e: object) => void;

const listeners = new Map<string, Listener>();
const clients = { matchAll: vi.fn(), openWindow: vi.fn() };
const registration = { getNotifications: vi.fn(), showNotification: vi.fn(), pushManager: { subscribe: vi.fn() } };

beforeEach(async () => {
  vi.resetModules();
  vi.resetAllMocks();
  vi.stubGlobal("__NAMED__", []);
  vi.stubGlobal("__FILES__", ["icon192-0.png"]);
  vi.stubGlobal("self", { clients, registration, addEventListener: (type: string, on: Listener) => listeners.set(type, on) });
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
  const page = { url: "http://localhost/#/", focus: vi.fn(), postMessage: vi.fn() };
  clients.matchAll.mockResolvedValue([{ url: "http://localhost/another-app/" }, page]);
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

test.each([
  ["", true],
  ["#/room/R", true],
  ["robots.txt", false],
  ["sitemap.xml", false],
  ["public/", false],
  ["public/R/2027-01-06", false],
  ["public/R/files/M/0/report-0123456789ab.pdf", false],
])("a navigation to /%s is the worker's: %s", (path, served) => {
  stubCaches();
  vi.stubGlobal("fetch", () => new Promise(() => undefined));
  const respondWith = vi.fn((response: Promise<Response>) => response.catch(() => undefined));
  listeners.get("fetch")!({ request: { method: "GET", mode: "navigate", url: `${location.origin}/${path}` }, respondWith });
  expect(respondWith).toHaveBeenCalledTimes(Number(served));
});

async function fire(type: string, event: object = {}): Promise<void> {
  let done: Promise<unknown> | undefined;
  listeners.get(type)!({ ...event, waitUntil: (p: Promise<unknown>) => (done = p) });
  await done;
}

const push = (text: string): Promise<void> => fire("push", { data: { json: () => JSON.parse(text) as unknown } });
const payload = (message: string): string => JSON.stringify({ notification: { title: "Bob", body: "hi", tag: "R", navigate: `http://x/#/room/R/${message}`, data: { room: "R", message } } });

test("a repeated push does not alert again, and without a page the badge counts notifications", async () => {
  const setAppBadge = vi.fn();
  vi.stubGlobal("navigator", { setAppBadge });
  clients.matchAll.mockResolvedValue([]);
  registration.getNotifications.mockResolvedValue([{ data: { message: "1" } }]);
  await push(payload("1"));
  await push(payload("2"));
  expect(registration.showNotification.mock.calls).toMatchObject([
    ["Bob", { renotify: false }],
    ["Bob", { renotify: true, body: "hi", icon: "/icon192-0.png", data: { href: "#/room/R/2" } }],
  ]);
  expect(setAppBadge).toHaveBeenLastCalledWith(1);
});

test("a push for a message that a page has shown is silent, also if that notification is closed", async () => {
  stubCaches();
  vi.stubGlobal("navigator", {});
  clients.matchAll.mockResolvedValue([]);
  registration.getNotifications.mockResolvedValue([]);
  await noteAlerted(["1"]);
  for (const message of ["1", "2", "2"]) await push(payload(message));
  const [silent, alerting] = [{ tag: "R", renotify: false, silent: true }, { tag: "R", renotify: true, silent: null }];
  expect(registration.showNotification.mock.calls.map(([, options]) => options as object)).toMatchObject([silent, alerting, silent]);
});

test.each([
  ["test", "title", "Es geht"],
  ["sign_in", "Anmelden", "Bitte"],
  ["suspended", "title", "body"],
])("a push of the kind %s shows %s: %s, and is no conversation for the badge", async (kind, title, body) => {
  const setAppBadge = vi.fn();
  stubCaches();
  vi.stubGlobal("navigator", { setAppBadge });
  clients.matchAll.mockResolvedValue([]);
  registration.getNotifications.mockResolvedValue([{ data: { kind } }]);
  await savePushWords({ test: { body: "Es geht" }, sign_in: { title: "Anmelden", body: "Bitte" } });
  await push(JSON.stringify({ notification: { title: "title", body: "body", navigate: "http://x/", data: { kind } } }));
  expect(registration.showNotification.mock.calls).toMatchObject([[title, { body, tag: kind, renotify: true, data: { kind, href: "" } }]]);
  expect(setAppBadge).toHaveBeenLastCalledWith(0);
});

test.each(["", "null", "{}", "not JSON"])("the push %j still shows something", async (text) => {
  vi.stubGlobal("navigator", {});
  clients.matchAll.mockResolvedValue([]);
  await push(text);
  expect(registration.showNotification).toHaveBeenCalledOnce();
});

test("a subscription that the browser replaces is registered, unless the user has turned notifications off", async () => {
  const device = { public_key: "KEY", page_url: "http://localhost/", hidden_text: "New message" };
  const fetch = vi.fn();
  vi.stubGlobal("fetch", fetch);
  vi.stubGlobal("caches", { match: vi.fn().mockResolvedValueOnce(Response.json(device)) });
  registration.pushManager.subscribe.mockResolvedValue({ toJSON: () => ({ endpoint: "E", expirationTime: null, keys: {} }) });
  await fire("pushsubscriptionchange");
  await fire("pushsubscriptionchange");
  expect(fetch.mock.calls).toMatchObject([["/api/v1/me/push", { method: "PUT", body: JSON.stringify({ endpoint: "E", keys: {}, ...device }) }]]);
});
