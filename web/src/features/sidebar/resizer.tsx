// The sidebar's edge, which sets its width. The keys are those of WAI-ARIA's window splitter.
//
// The preference is an upper bound: the shell's grid takes from it what the conversation needs. So each change starts
// from the measured width.

import { useSignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { remember } from "../../offline/local-storage.ts";
import { showSidebarWidth } from "../../state/preferences.ts";
import { inlineStep } from "../../ui/keyboard.ts";

const [narrowest, widest, step] = [240, 640, 16]; // pixels

/** Without a width, it restores the default. */
function resize(width?: number): void {
  const value = width === undefined ? null : String(Math.round(Math.max(narrowest, Math.min(width, widest))));
  remember("sidebar-width", value);
  showSidebarWidth(value);
}

export function Resizer() {
  const edge = useRef<HTMLDivElement>(null);
  const grip = useRef(0); // the width, less the pointer's position, when a drag began
  const shown = useSignal(narrowest);
  const width = (): number => edge.current!.parentElement!.offsetWidth;
  useLayoutEffect(() => {
    const sizes = new ResizeObserver(() => (shown.value = width()));
    sizes.observe(edge.current!.parentElement!);
    return () => sizes.disconnect();
  }, []);
  const position = (e: PointerEvent): number => (document.dir === "rtl" ? -e.clientX : e.clientX);
  const grab = (e: PointerEvent): void => {
    if (e.button !== 0) return;
    e.preventDefault(); // it would select text
    grip.current = width() - position(e);
    edge.current!.setPointerCapture(e.pointerId);
  };
  const key = (e: KeyboardEvent): void => {
    const to = inlineStep(e) ? width() + step * inlineStep(e) : { Home: narrowest, End: widest }[e.key];
    if (e.altKey || e.ctrlKey || e.metaKey || !(to || e.key === "Enter")) return;
    e.preventDefault();
    resize(to);
  };
  return (
    <div
      ref={edge}
      class="resizer"
      role="separator"
      tabIndex={0}
      title={words.sidebarWidth}
      aria-orientation="vertical"
      aria-valuemin={narrowest}
      aria-valuemax={widest}
      aria-valuenow={shown.value}
      onPointerDown={grab}
      onPointerMove={(e) => e.currentTarget.hasPointerCapture(e.pointerId) && resize(grip.current + position(e))}
      onDblClick={() => resize()}
      onKeyDown={key}
    />
  );
}
