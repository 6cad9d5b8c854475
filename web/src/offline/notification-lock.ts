// Chromium forgets a notification if a page lists them while it is being shown, so that nothing can close it any
// more. Pages and the service worker therefore take turns.

const name = "klatch notifications";
const longestWait = 2000; // a suspended page may keep the lock, and a push must be shown

/** Runs work that lists or shows the service worker's notifications. */
export async function inTurn<T>(work: () => Promise<T>): Promise<T> {
  let result: Promise<T> | undefined;
  await navigator.locks?.request(name, { signal: AbortSignal.timeout(longestWait) }, () => (result = work())).catch(() => undefined);
  return result ?? work();
}
