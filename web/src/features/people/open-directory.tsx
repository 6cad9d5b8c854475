import type { Chat } from "../../state/chat.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

export const showDirectory = (chat: Chat): void => openLazyDialog(() => import("./directory.tsx"), ({ Directory }) => <Directory chat={chat} />);
