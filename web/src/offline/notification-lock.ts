// Chromium forgets a notification if a page lists them while it is being shown, so that nothing can close it any
// more. Pages and the service worker therefore take turns.
//
// A page that is suspended, or waits for a slow disk, may keep the lock. After a timeout the lock is taken from it, so
// that all others still wait. Its own request does no harm, because Chromium keeps what is newer than a request.

const name = "klatch notifications";

/** Runs work that shows a notification of the service worker. A push must be shown soon. */
export const showInTurn = <T>(work: () => Promise<T>): Promise<T> => inTurn(work, 2000);

/** Runs work that lists the service worker's notifications. It waits far longer than showing one can take. */
export const listInTurn = <T>(work: () => Promise<T>): Promise<T> => inTurn(work, 60_000);

async function inTurn<T>(work: () => Promise<T>, timeout: number): Promise<T> {
  let result: Promise<T> | undefined;
  const once = (): Promise<T> => (result ??= work());
  for (const options of [{ signal: AbortSignal.timeout(timeout) }, { steal: true }]) {
    if (!result) await navigator.locks?.request(name, options, once).catch(() => undefined);
  }
  return once();
}
