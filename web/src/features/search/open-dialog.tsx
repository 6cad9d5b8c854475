import type { Chat } from "../../state/chat.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

export const search = (chat: Chat): void => openLazyDialog(() => import("./search.tsx"), ({ Search }) => <Search chat={chat} />);
