// A browser may replace its push subscription while no page is open. The service worker then registers the new one,
// with what the page has left for it in a cache: workers have no localStorage.

import { base, ownName } from "./base-path.ts";

const cacheName = ownName("klatch-push");

/** The fields of `PUT /me/push` that do not come from the browser. */
interface Device {
  public_key: string;
  page_url: string;
  hidden_text?: string;
}

/** Keeps what a renewal needs. null prevents renewals. */
export async function saveRenewal(device: Device | null): Promise<void> {
  if (device) await (await caches.open(cacheName)).put(base, Response.json(device));
  else await caches.delete(cacheName);
}

/** Subscribes again. If that fails, the next start of the page does it. */
export async function renew(manager: PushManager): Promise<void> {
  const device = (await (await caches.match(base, { cacheName }))?.json()) as Device | undefined;
  if (!device) return;
  const { endpoint, keys } = (await manager.subscribe({ userVisibleOnly: true, applicationServerKey: device.public_key })).toJSON();
  await fetch(`${base}api/v1/me/push`, { method: "PUT", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ endpoint, keys, ...device }) });
}
