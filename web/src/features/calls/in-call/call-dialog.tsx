import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { closeDialog, Dialog } from "../../../ui/dialog.tsx";
import type { CallProps } from "./active-call.ts";

/** A dialog that closes when the call ends. */
export function CallDialog({ call, title, children }: CallProps & { title: string; children: ComponentChildren }) {
  useEffect(() => call.line.isOver.subscribe((over) => over && closeDialog()), [call]);
  return <Dialog title={title} kind="call-dialog">{children}</Dialog>;
}
