/** Loads the build of the page that waits (store.newVersion). */
export async function takeNewVersion(): Promise<void> {
  const { ServiceWorkerClient } = await import("./service-worker-client.ts");
  await ServiceWorkerClient.reload();
}
