import type { Store } from "./store.ts";

/** The part of an audio or video element that `bindMedia` uses. */
export interface MediaElement extends Pick<EventTarget, "addEventListener" | "removeEventListener"> {
  src: string;
  currentTime: number;
  readonly paused: boolean;
  play(): Promise<void>;
}

/**
 * Sets the `src` of a player from `Client.fileUrl`, until the returned function is called. A new `src` would rewind it.
 * So a player keeps its position, and while it plays it takes a renewed URL only once the old one fails.
 */
export function bindMedia(element: MediaElement, url: Store<string | undefined>): () => void {
  let applied = "";
  const apply = (): void => {
    const next = url.getSnapshot() ?? "";
    if (next === applied) return;
    const { currentTime, paused } = element;
    const renewed = applied && next;
    element.src = applied = next;
    if (!renewed) return;
    element.currentTime = currentTime;
    if (!paused) element.play().catch(() => undefined); // the controls then show that it is paused
  };
  const unsubscribe = url.subscribe((next) => {
    if (element.paused || !applied || !next) apply();
  });
  element.addEventListener("error", apply);
  apply();
  return () => {
    unsubscribe();
    element.removeEventListener("error", apply);
  };
}
