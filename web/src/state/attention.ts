// Whether a person is using the page. A forgotten tab must not mark messages as read: the server would notify no other device.

const idleAfter = 120_000;
const inputs = ["focus", "keydown", "pointerdown", "pointermove", "wheel"];
const returned = "klatch-returned";

let lastInput = Date.now(); // performance.now stands still while the computer sleeps

const isIdle = (): boolean => Date.now() - lastInput > idleAfter;

/** Reports whether the page is visible, has the focus, and had input in the last two minutes. */
export function isWatched(): boolean {
  return document.visibilityState === "visible" && document.hasFocus() && !isIdle();
}

/** Calls a listener whenever `isWatched` may have become true. Returns a function that removes it. */
export function onWatched(listener: () => void): () => void {
  const types = ["focus", "visibilitychange", returned];
  for (const type of types) window.addEventListener(type, listener);
  return () => types.forEach((type) => window.removeEventListener(type, listener));
}

/** Notes the user's input from now on. */
export function followInput(): void {
  const input = (): void => {
    const wasIdle = isIdle();
    lastInput = Date.now();
    if (wasIdle) window.dispatchEvent(new Event(returned));
  };
  for (const type of inputs) window.addEventListener(type, input, { capture: true, passive: true });
}
