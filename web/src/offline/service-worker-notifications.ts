// The service worker's part in notifications: it shows pushed ones, and opens the message of one that is clicked.

import { base } from "./base-path.ts";
import type { Clicked, NotificationData } from "./build.ts";
import { showInTurn } from "./notification-lock.ts";
import { renew } from "./push-renewal.ts";

interface Extendable {
  waitUntil(p: Promise<unknown>): void;
}

interface Pushed extends Extendable {
  readonly data: { json(): unknown } | null;
  /** Set by a browser that has parsed the payload, and shows it by itself. */
  readonly notification?: Notification | null;
}

interface Client {
  readonly url: string;
  focus(): Promise<unknown>;
  postMessage(m: Clicked): void;
}

interface Scope {
  readonly clients: {
    matchAll(which: { type: "window"; includeUncontrolled: true }): Promise<readonly Client[]>;
    openWindow(url: string): Promise<unknown>;
  };
  readonly registration: ServiceWorkerRegistration;
  addEventListener(type: "push", on: (e: Pushed) => void): void;
  addEventListener(type: "pushsubscriptionchange", on: (e: Extendable) => void): void;
  addEventListener(type: "notificationclick", on: (e: Extendable & { readonly notification: Notification }) => void): void;
}

/** The `notification` of a declarative push message. */
interface Payload {
  title: string;
  body: string;
  navigate: string;
  tag: string;
  timestamp: number;
  data: Omit<NotificationData, "href">;
}

const worker = self as unknown as Scope;

/** Handles notifications from now on. `icon` is the name of a file of the build. */
export function handleNotifications(icon: string): void {
  worker.addEventListener("push", (e) => e.notification || e.waitUntil(showInTurn(() => show(e, base + icon))));
  worker.addEventListener("pushsubscriptionchange", (e) => e.waitUntil(renew(worker.registration.pushManager)));
  worker.addEventListener("notificationclick", (e) => {
    const data = e.notification.data as NotificationData | string | null; // pages of earlier releases give the link alone
    e.notification.close();
    e.waitUntil(open(typeof data === "string" ? data : (data?.href ?? "")));
  });
}

/** Every push shows something, even one that cannot be read: Safari revokes the subscription otherwise. */
async function show(e: Pushed, icon: string): Promise<void> {
  const { registration } = worker;
  try {
    const { title, body, navigate, tag, timestamp, data } = (e.data!.json() as { notification: Payload }).notification;
    // The tag is the conversation. A new message in it alerts again, but not one that the server repeats after a crash.
    const [shown] = await registration.getNotifications({ tag });
    const renotify = (shown?.data as NotificationData | undefined)?.message !== data.message;
    const options = { body, icon, tag, timestamp, renotify, data: { ...data, href: new URL(navigate).hash } };
    await registration.showNotification(title, options);
  } catch {
    await registration.showNotification("klatch", { icon, tag: "klatch" });
  }
  // An open page knows the number of unread messages. Without one, the badge counts the conversations that wait.
  if ((await pages()).length === 0) await navigator.setAppBadge?.((await registration.getNotifications()).length);
}

/** Returns the open pages, the one that last had the focus first. A first visit has no controller yet. */
async function pages(): Promise<Client[]> {
  const all = await worker.clients.matchAll({ type: "window", includeUncontrolled: true });
  return all.filter(({ url }) => [base, `${base}index.html`].includes(new URL(url).pathname));
}

/** Shows a link's target in a page that is open, or in a new one. */
async function open(href: string): Promise<void> {
  const [page] = await pages();
  if (!page) return void (await worker.clients.openWindow(base + href));
  if (href) page.postMessage({ kind: "open", href });
  await page.focus();
}
