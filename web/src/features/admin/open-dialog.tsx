import type { Chat } from "../../state/chat.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

export const administration = (chat: Chat): void =>
  openLazyDialog(() => import("./administration.tsx"), ({ Administration }) => <Administration chat={chat} />);
