import type { Message } from "@klatch/client";
import type { Chat } from "../../state/chat.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

/** Shows an image of a message in full size. */
export const showPicture = (chat: Chat, message: Message, id: string): void =>
  openLazyDialog(() => import("./lightbox.tsx"), ({ Lightbox }) => <Lightbox chat={chat} message={message} id={id} />);
