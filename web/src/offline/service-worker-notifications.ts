// The service worker's part in notifications: it shows pushed ones, and opens the message of one that is clicked.

import { base } from "./base-path.ts";
import type { Clicked, NotificationData, RingRequest } from "./build.ts";
import { saveAnswer } from "./call-handover.ts";
import { listInTurn, showInTurn } from "./notification-lock.ts";
import { alerted, noteAlerted, pushWords } from "./push-handover.ts";
import { renew } from "./push-renewal.ts";
import { Ringer } from "./service-worker-calls.ts";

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
  readonly focused: boolean;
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
  addEventListener(type: "notificationclick", on: (e: Extendable & { readonly notification: Notification; readonly action?: string }) => void): void;
  addEventListener(type: "message", on: (e: Extendable & { readonly data: RingRequest }) => void): void;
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
  const ringer = new Ringer(worker.registration, base + icon, async () => (await pages()).some((page) => page.focused));
  worker.addEventListener("push", (e) => e.notification || e.waitUntil(show(e, base + icon, ringer)));
  worker.addEventListener("pushsubscriptionchange", (e) => e.waitUntil(renew(worker.registration.pushManager)));
  worker.addEventListener("message", (e) => e.waitUntil(ringer.handle(e.data)));
  worker.addEventListener("notificationclick", (e) => {
    const data = e.notification.data as NotificationData | string | null; // pages of earlier releases give the link alone
    e.notification.close();
    if (!data || typeof data === "string") e.waitUntil(open(data ?? ""));
    else if (e.action === "decline") e.waitUntil(ringer.decline(data));
    else if (e.action === "answer") e.waitUntil(Promise.all([ringer.dismiss(data.message), saveAnswer(data.room, data.message).finally(() => open(data.href))]));
    else e.waitUntil(open(data.href ?? ""));
  });
}

/** Every push shows something, even one that cannot be read: Safari revokes the subscription otherwise. */
async function show(e: Pushed, icon: string, ringer: Ringer): Promise<void> {
  const { registration } = worker;
  try {
    const { title, body, navigate, tag, timestamp, data: sent } = (e.data!.json() as { notification: Payload }).notification;
    const data = { ...sent, href: new URL(navigate).hash };
    const showMessage = async (): Promise<void> => {
      // The tag is the conversation. A new message in it alerts again, but not one that a page has shown, or the server repeats.
      const [shown] = await registration.getNotifications({ tag });
      const before = shown?.data as NotificationData | undefined;
      const isRepeat = data.reminder ? before?.reminder === data.reminder : before?.message === data.message || (await alerted()).includes(data.message);
      const options = { body, icon, tag, timestamp, renotify: !isRepeat, silent: isRepeat || null, data, ...(data.urgent && { requireInteraction: true }) };
      await registration.showNotification(title, options);
      await noteAlerted([data.message]);
    };
    const showOther = async (kind: string): Promise<void> => {
      const text = { title, body, ...(await pushWords())[kind] };
      const options = { body: text.body, icon, tag: tag || kind, timestamp, renotify: true, data };
      await registration.showNotification(text.title, options);
    };
    if (data.call) await ringer.pushed({ title, timestamp, data });
    else await showInTurn(() => (data.kind ? showOther(data.kind) : showMessage()));
  } catch {
    await showInTurn(() => registration.showNotification("klatch", { icon, tag: "klatch" }));
  }
  // An open page knows the number of unread messages. Without one, the badge counts the conversations that wait.
  if ((await pages()).length > 0) return;
  const shown = await listInTurn(() => registration.getNotifications());
  await navigator.setAppBadge?.(shown.filter((n) => !(n.data as NotificationData | null)?.kind).length);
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
