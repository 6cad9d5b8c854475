import { ServiceWorkerClient } from "./service-worker-client.ts";

/** Loads the build of the page that waits (store.newVersion). */
export const takeNewVersion = (): Promise<void> => ServiceWorkerClient.reload();
