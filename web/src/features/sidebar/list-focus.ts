// The room list is one tab stop. ↑ and ↓ move between its lines, and ← and → between the controls of a line.
//
// The stop is the scroller, which passes the focus on. A row could not be the stop: it leaves the document when it is
// scrolled away. Within a section, VirtualListController handles ↑ and ↓ first.

import { inlineStep } from "../../ui/keyboard.ts";

const line = ".section-title, li, .more-rooms";
const control = "a, button";

const within = (parent: Element, selector: string): HTMLElement[] => [...parent.querySelectorAll<HTMLElement>(selector)];
const focusLine = (to: HTMLElement | undefined): void => (to?.querySelector<HTMLElement>(control) ?? to)?.focus();

/** Passes the keyboard's focus to the open room, or else to the first line in view. */
export function enterList(e: FocusEvent): void {
  const list = e.currentTarget as HTMLElement;
  if (e.target !== list || list.contains(e.relatedTarget as Node | null) || !list.matches(":focus-visible")) return;
  const { top } = list.getBoundingClientRect();
  focusLine(within(list, "[aria-current]")[0] ?? within(list, line).find((l) => l.getBoundingClientRect().top >= top));
}

export function moveInList(e: KeyboardEvent): void {
  if (e.altKey || e.ctrlKey || e.metaKey) return;
  const [list, target] = [e.currentTarget as HTMLElement, e.target as HTMLElement];
  if (e.key === "Tab" && e.shiftKey) return list.focus(); // the browser continues from here
  const lines = within(list, line);
  const at = lines.findIndex((l) => l.contains(target));
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0 }[e.key];
  if (to !== undefined) focusLine(lines[to]);
  else if (e.key === "End") {
    list.scrollTop = list.scrollHeight;
    requestAnimationFrame(() => setTimeout(() => focusLine(within(list, line).at(-1)))); // once the last rows are drawn
  } else if (inlineStep(e) && at >= 0) {
    const controls = within(lines[at]!, control);
    controls[controls.indexOf(target) + inlineStep(e)]?.focus();
  } else return;
  e.preventDefault();
}
