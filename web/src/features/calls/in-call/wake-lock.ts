/** Keeps the screen on until the signal aborts. Browsers release the lock whenever the tab is hidden. */
export function holdWakeLock(signal: AbortSignal): void {
  const request = async (): Promise<void> => {
    const lock = document.hidden ? undefined : await navigator.wakeLock?.request("screen").catch(() => undefined); // as on a low battery
    if (signal.aborted) await lock?.release();
    else if (lock) signal.addEventListener("abort", () => void lock.release());
  };
  document.addEventListener("visibilitychange", () => void request(), { signal });
  void request();
}
