import type { Chat } from "../../state/chat.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

const dialogs = () => import("./room-dialogs.tsx");

export const makeRoom = (chat: Chat): void => openLazyDialog(dialogs, ({ MakeRoom }) => <MakeRoom chat={chat} />);
export const browseRooms = (chat: Chat): void => openLazyDialog(dialogs, ({ BrowseRooms }) => <BrowseRooms chat={chat} />);
export const switchRoom = (chat: Chat): void => openLazyDialog(() => import("./switcher.tsx"), ({ Switcher }) => <Switcher chat={chat} />);

export const roomSettings = (chat: Chat, room: string): void =>
  openLazyDialog(() => import("./room-settings.tsx"), ({ RoomSettings }) => <RoomSettings chat={chat} id={room} />);
