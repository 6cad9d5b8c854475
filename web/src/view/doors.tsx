// What opens the parts that are loaded when a person asks for them.

import type { Chat } from "../chat/chat.ts";
import { reasonOf } from "../chat/reason.ts";
import type { Message, Room } from "../wire/types.ts";
import { openDialog } from "./dialog.tsx";

async function open<P>(chat: Chat, parts: () => Promise<P>, dialog: (parts: P) => preact.VNode): Promise<void> {
  try {
    openDialog(dialog(await parts()));
  } catch (e) {
    chat.report(reasonOf(e)); // offline, and not loaded yet
  }
}

const rooms = () => import("../parts/rooms.tsx");
const people = () => import("../parts/people.tsx");

export const makeRoom = (chat: Chat): void => void open(chat, rooms, ({ MakeRoom }) => <MakeRoom chat={chat} />);
export const browseRooms = (chat: Chat): void => void open(chat, rooms, ({ BrowseRooms }) => <BrowseRooms chat={chat} />);
export const messageSomeone = (chat: Chat): void => void open(chat, people, ({ MessageSomeone }) => <MessageSomeone chat={chat} />);
export const addSomeone = (chat: Chat, room: Room): void => void open(chat, people, ({ AddSomeone }) => <AddSomeone chat={chat} room={room} />);

export const switchRoom = (chat: Chat): void => void open(chat, () => import("../parts/switcher.tsx"), ({ Switcher }) => <Switcher chat={chat} />);

/** Shows a picture of a message large. */
export const showPicture = (chat: Chat, message: Message, id: string): void =>
  void open(chat, () => import("../parts/lightbox.tsx"), ({ Lightbox }) => <Lightbox chat={chat} message={message} id={id} />);

export const search = (chat: Chat): void => void open(chat, () => import("../parts/search.tsx"), ({ Search }) => <Search chat={chat} />);

/** Shows who somebody is; mention is called with what names them. */
export const showPerson = (chat: Chat, user: string, mention?: (name: string) => void): void =>
  void open(chat, () => import("../parts/person.tsx"), ({ Person }) => <Person chat={chat} id={user} {...(mention ? { mention } : {})} />);

export const chooseEmoji = (chat: Chat, choose: (emoji: string) => void): void =>
  void open(chat, () => import("../parts/emoji.tsx"), ({ EmojiPicker }) => <EmojiPicker choose={choose} />);

export const settings = (chat: Chat): void => void open(chat, () => import("../parts/settings.tsx"), ({ Settings }) => <Settings chat={chat} />);

export const administration = (chat: Chat): void =>
  void open(chat, () => import("../parts/administration.tsx"), ({ Administration }) => <Administration chat={chat} />);

export const roomSettings = (chat: Chat, room: string): void =>
  void open(chat, () => import("../parts/roomsettings.tsx"), ({ RoomSettings }) => <RoomSettings chat={chat} id={room} />);

export const jumpToDate = (chat: Chat, room: string, goTo: (id: string) => void): void =>
  void open(chat, () => import("../parts/jumptodate.tsx"), ({ JumpToDate }) => <JumpToDate room={room} goTo={goTo} />);

export const showPins = (chat: Chat, room: string, goTo: (id: string) => void): void =>
  void open(chat, () => import("../features/pins/dialog.tsx"), ({ PinsDialog }) => <PinsDialog chat={chat} room={room} goTo={goTo} />);
