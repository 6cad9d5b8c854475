import type { Chat } from "../../state/chat.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

export const settings = (chat: Chat): void => openLazyDialog(() => import("./settings.tsx"), ({ Settings }) => <Settings chat={chat} />);
