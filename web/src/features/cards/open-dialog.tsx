import type { Message } from "@klatch/client";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

export const forwardMessage = (m: Message): void => openLazyDialog(() => import("./forward.tsx"), ({ Forward }) => <Forward message={m} />);
