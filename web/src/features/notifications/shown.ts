// The notifications that this browser shows: the page's own, and those of the service worker.

import type { NotificationData } from "../../offline/build.ts";
import { listInTurn, showInTurn } from "../../offline/notification-lock.ts";
import { goTo } from "../../state/route.ts";

const maxOwn = 100;

/** Those that this page has constructed, oldest first. The service worker does not list them. */
const own = new Set<Notification>();

export async function show(title: string, options: NotificationOptions & { data: NotificationData }): Promise<void> {
  try {
    const n = new Notification(title, options);
    n.onclick = () => {
      window.focus();
      goTo(options.data.href);
      n.close();
    };
    own.add(n);
    if (own.size > maxOwn) own.delete(own.values().next().value!);
  } catch {
    // On phones only service workers may notify.
    await showInTurn(async () => (await navigator.serviceWorker?.getRegistration())?.showNotification(title, options));
  }
}

async function all(): Promise<Notification[]> {
  const worker = await navigator.serviceWorker?.getRegistration();
  return [...own, ...(await listInTurn(async () => (await worker?.getNotifications?.()) ?? []))];
}

/** Returns the data of the notifications that name a message. */
export async function shownMessages(): Promise<NotificationData[]> {
  return (await all()).map((n) => n.data as NotificationData).filter((data) => data?.message);
}

/** Closes the notifications for which `isDone` is true, and those that name no message. */
export async function closeWhere(isDone: (data: NotificationData) => boolean): Promise<void> {
  for (const n of await all()) {
    const data = n.data as NotificationData | null | undefined;
    if (data?.message && !isDone({ threadOnly: n.tag !== data.room && n.tag !== data.message, ...data })) continue;
    own.delete(n);
    n.close();
  }
}
