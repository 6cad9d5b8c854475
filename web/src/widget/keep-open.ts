// The attribute keep-open: the host's sessionStorage holds whether a launcher's panel is open, for the tab's next page.

const fullScreen = "(max-width: 520px), (max-height: 460px)"; // as in launcher.css

const keyOf = (element: HTMLElement): string => `klatch.expanded ${element.id}`;

export function saveExpanded(element: HTMLElement): void {
  try {
    if (element.hasAttribute("keep-open")) sessionStorage.setItem(keyOf(element), String(element.hasAttribute("expanded")));
  } catch {
    // The storage is blocked or full.
  }
}

/** Returns the state to restore, if any. A panel that fills the screen would hide the page that the user has asked for. */
export function savedExpanded(element: HTMLElement): boolean | undefined {
  try {
    const saved = element.hasAttribute("keep-open") && sessionStorage.getItem(keyOf(element));
    return saved ? saved === "true" && !matchMedia(fullScreen).matches : undefined;
  } catch {
    return undefined;
  }
}
