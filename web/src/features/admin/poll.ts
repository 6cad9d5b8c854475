/** Runs a request `now`, at an interval while the page is visible, and when it becomes visible. Returns a function that stops it. */
export function poll(interval: number, request: () => Promise<void>, now = true): () => void {
  let running = false;
  const run = (): void => {
    if (running || document.visibilityState !== "visible") return;
    running = true;
    void request().finally(() => (running = false));
  };
  const timer = setInterval(run, interval);
  document.addEventListener("visibilitychange", run);
  if (now) run();
  return () => {
    clearInterval(timer);
    document.removeEventListener("visibilitychange", run);
  };
}
