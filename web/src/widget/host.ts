// Lets an element work with its host's dialogs and router.
//
// Dialog libraries do not look into a shadow root. They see one element that neither scrolls nor has anything to focus, so
// they cancel scrolling, keep Tab from it, and take every Escape. They therefore get only the events that the widget does not use.

import { isComposing } from "../ui/keyboard.ts";

const controls = "a[href], button, input, select, textarea, video[controls], [tabindex]";

/** Returns a function that ends it. */
export function fitIntoHost(element: HTMLElement): () => void {
  const root = element.shadowRoot!;
  const ended = new AbortController();
  const { signal } = ended;
  // The root delegates the focus, so this adds no stop.
  if (element.closest("[role=dialog], [role=alertdialog], [aria-modal]") && !element.hasAttribute("tabindex")) element.tabIndex = 0;
  for (const type of ["wheel", "touchmove"]) root.addEventListener(type, (e) => e.stopPropagation(), { signal, passive: true });
  root.addEventListener("keydown", (e) => keepTab(e as KeyboardEvent, root), { signal });
  root.addEventListener("click", (e) => offerLink(e as MouseEvent, element), { signal, capture: true });
  addEventListener("keydown", (e) => keepEscape(e, root), { signal, capture: true });
  addEventListener("keydown", (e) => enterAtEdge(e, root), { signal });
  keepPointer(element, signal);
  return () => ended.abort();
}

/**
 * Drawers such as Vaul capture the pointer for the target of pointerdown. To them that is the whole element, which would then
 * receive the click. This undoes the capture, but lets the event pass: hosts need it to recognize a later click outside.
 */
function keepPointer(element: HTMLElement, signal: AbortSignal): void {
  let holder: Element | undefined; // within the widget, before the host sees the event
  let mayDrag = false;
  element.shadowRoot!.addEventListener("pointerdown", (e) => {
    const target = e.target as Element;
    holder = e.composedPath().find((node): node is Element => node instanceof Element && node !== element && node.hasPointerCapture((e as PointerEvent).pointerId));
    mayDrag = Boolean(target.closest("[part=header]")) && !target.closest(controls);
  }, { signal });
  addEventListener("pointerdown", ({ pointerId }) => {
    if (mayDrag || !element.hasPointerCapture(pointerId)) return;
    if (holder?.isConnected) holder.setPointerCapture(pointerId);
    else element.releasePointerCapture(pointerId);
  }, { signal });
  // Vaul cannot see that the user is scrolling or selecting text, and would drag the drawer.
  if (element.closest("[data-vaul-drawer]")) element.toggleAttribute("data-vaul-no-drag", true);
}

function tabStops(root: ShadowRoot): HTMLElement[] {
  return [...root.querySelectorAll<HTMLElement>(controls)].filter((e) => e.tabIndex >= 0 && !e.matches(":disabled") && e.checkVisibility({ visibilityProperty: true }));
}

/** The host sees only the Tab that leaves the widget. */
function keepTab(e: KeyboardEvent, root: ShadowRoot): void {
  if (e.key !== "Tab") return;
  const ahead = e.shiftKey ? Node.DOCUMENT_POSITION_PRECEDING : Node.DOCUMENT_POSITION_FOLLOWING;
  if (e.defaultPrevented || root.querySelector("dialog[open]") || tabStops(root).some((stop) => (e.target as Node).compareDocumentPosition(stop) & ahead)) e.stopPropagation();
}

/** A focus trap that wraps around focuses the element as a whole. */
function enterAtEdge(e: KeyboardEvent, root: ShadowRoot): void {
  if (e.key === "Tab" && e.defaultPrevented && root.activeElement) tabStops(root).at(e.shiftKey ? -1 : 0)?.focus();
}

/** Hosts capture Escape before it reaches its target. So the target first gets a copy, which stays in the shadow root. */
function keepEscape(e: KeyboardEvent, root: ShadowRoot): void {
  if (e.key !== "Escape") return;
  if (isComposing(e)) return void (root.activeElement && e.stopImmediatePropagation());
  const dialog = root.activeElement?.closest("dialog") ?? root.querySelector("dialog[open]");
  const used = root.activeElement?.dispatchEvent(new KeyboardEvent("keydown", { key: e.key, bubbles: true, cancelable: true })) === false;
  if (!used && !dialog) return;
  if (!used) dialog!.dispatchEvent(new Event("cancel"));
  e.preventDefault();
  e.stopImmediatePropagation();
}

/** Lets the host's router take a link to one of its paths. */
function offerLink(e: MouseEvent, element: HTMLElement): void {
  const href = (e.target as Element).closest("a[href^='/']")?.getAttribute("href");
  if (!href || e.ctrlKey || e.metaKey || e.shiftKey || e.altKey) return;
  if (!element.dispatchEvent(new CustomEvent("navigate", { detail: { href }, cancelable: true }))) e.preventDefault();
}
