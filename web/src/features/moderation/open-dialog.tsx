import type { Message, Room } from "@klatch/client";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";
import type { Target } from "./target.ts";

const dialogs = () => import("./dialogs.tsx");

export const reportMessage = (m: Message): void => openLazyDialog(dialogs, ({ ReportMessage }) => <ReportMessage message={m} />);

export const removeReactions = (m: Message): void => openLazyDialog(dialogs, ({ RemoveReactions }) => <RemoveReactions message={m} />);

/** Asks whether to ban a user from the server and delete their messages. `done` is called after the ban. */
export const banAndDelete = (user: Target, done?: () => void): void => openLazyDialog(dialogs, ({ BanAndDelete }) => <BanAndDelete user={user} done={done} />);

export const banFromRoom = (room: Room, user: Target, done?: () => void): void => openLazyDialog(dialogs, ({ BanFromRoom }) => <BanFromRoom room={room} user={user} done={done} />);
