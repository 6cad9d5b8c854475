// Who reacted: shown for the reaction that is pointed at, has the focus, or is held on a phone.

import { signal } from "@preact/signals";
import { lazy } from "../../ui/lazy.tsx";
import type { ReactorsProps } from "./reaction-users.tsx";

const pointTimeout = 300; // a pointer on its way elsewhere asks for nothing
const holdTimeout = 500;

export class ReactorsTip {
  /** The reaction's button. */
  readonly chip = signal<HTMLElement | null>(null);
  private timer: ReturnType<typeof setTimeout> | undefined;
  private held = false;

  point(e: Event): void {
    if (e instanceof PointerEvent && e.pointerType !== "mouse") return;
    const chip = chipOf(e);
    if (chip === this.chip.peek()) return;
    this.hide();
    if (chip) this.show(chip, pointTimeout);
  }

  press(e: PointerEvent): void {
    const chip = chipOf(e);
    this.held = false;
    if (e.pointerType === "mouse" || !chip) return;
    this.hide();
    this.show(chip, holdTimeout, true);
  }

  release(): void {
    if (!this.held) clearTimeout(this.timer);
  }

  /** The click that ends a hold is no reaction. */
  click(e: Event): void {
    if (this.held) e.stopPropagation();
    this.held = false;
  }

  private show(chip: HTMLElement, after: number, held = false): void {
    this.timer = setTimeout(() => {
      this.held = held;
      this.chip.value = chip;
    }, after);
  }

  hide(): void {
    clearTimeout(this.timer);
    this.chip.value = null;
  }
}

function chipOf(e: Event): HTMLElement | null {
  return (e.target as Element).closest<HTMLElement>(".chip");
}

const Names = lazy<ReactorsProps>(async () => (await import("./reaction-users.tsx")).Reactors);

export function Reactors({ tip, timeline }: { tip: ReactorsTip; timeline: string }) {
  const chip = tip.chip.value;
  return <div role="status">{chip && <Names key={chip.dataset["emoji"]} chip={chip} timeline={timeline} />}</div>;
}
