import type { VNode } from "preact";
import { errorText } from "../state/error-text.ts";
import { openDialog } from "./dialog.tsx";
import { toast } from "./toast.tsx";

/** Loads a chunk and opens a dialog from it. Offline, that may fail, which a toast reports. */
export function openLazyDialog<M>(load: () => Promise<M>, dialog: (module: M) => VNode): void {
  load()
    .then((module) => openDialog(dialog(module)))
    .catch((e: unknown) => toast(errorText(e)));
}
