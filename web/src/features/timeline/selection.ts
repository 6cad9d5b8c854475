// Which row shows what one can do with it. Only the rows that gain or lose it are drawn anew.

import { signal, type Signal } from "@preact/signals";
import { isDialogOpen } from "../../ui/dialog.tsx";

let active: Selection | undefined; // a room and its thread have one toolbar between them

export class Selection {
  private readonly flags = new Map<string, Signal<boolean>>();
  private current = "";
  private mouse = ""; // where it was last

  /**
   * Whether the mouse was moved since. Browsers also tell of a row that has come below a resting one, by scrolling or
   * when a dialog closes: that takes nothing away from the row that has the focus.
   */
  moved(e: MouseEvent): boolean {
    const before = this.mouse;
    this.mouse = `${e.screenX} ${e.screenY}`;
    return this.mouse !== before;
  }

  has(key: string): boolean {
    let flag = this.flags.get(key);
    if (!flag) {
      flag = signal(key === this.current);
      this.flags.set(key, flag);
    }
    return flag.value;
  }

  /** A row is no more in the document. */
  forget(key: string): void {
    this.flags.delete(key);
  }

  set(key: string): void {
    if (key === this.current || (!key && isDialogOpen())) return; // a toolbar stays while its menu is open
    if (key) activate(this);
    const old = this.flags.get(this.current);
    this.current = key;
    if (old) old.value = false;
    const now = this.flags.get(key);
    if (now) now.value = true;
  }
}

function activate(selection: Selection): void {
  if (active !== selection) active?.set("");
  active = selection;
}
