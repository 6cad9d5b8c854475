import type { Room } from "@klatch/client";
import type { Chat } from "../../state/chat.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

const picker = () => import("./people-picker.tsx");

export const messageSomeone = (chat: Chat): void => openLazyDialog(picker, ({ MessageSomeone }) => <MessageSomeone chat={chat} />);
export const addSomeone = (chat: Chat, room: Room): void => openLazyDialog(picker, ({ AddSomeone }) => <AddSomeone chat={chat} room={room} />);

/** Shows a user's profile. `mention` is called with their username. */
export const showPerson = (chat: Chat, user: string, anchor?: Element, mention?: (name: string) => void): void =>
  openLazyDialog(() => import("./profile.tsx"), ({ Person }) => <Person chat={chat} id={user} anchor={anchor} {...(mention ? { mention } : {})} />);
