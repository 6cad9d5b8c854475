/** Returns a function that runs `action` at once, and then at most once in an interval. No call is dropped: later ones share one run at its end. */
export function throttle(interval: number, action: () => void): () => void {
  let waiting = false;
  let again = false;
  const run = (): void => {
    again = waiting;
    if (waiting) return;
    waiting = true;
    setTimeout(() => {
      waiting = false;
      if (again) run();
    }, interval);
    action();
  };
  return run;
}
