import type { Message, Poll } from "@klatch/client";
import type { Chat } from "../../state/chat.ts";
import { MessageDetails } from "../../state/message-details.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";

export const isClosed = (chat: Chat, poll: Message): boolean => Boolean((chat.client.core.part(MessageDetails).get(poll, "/poll").result.value as Poll | undefined)?.closed);

export const editPoll = (m: Message): void => openLazyDialog(() => import("./edit-poll.tsx"), ({ EditPoll }) => <EditPoll message={m} />);

export const showReactors = (m: Message): void => openLazyDialog(() => import("./people-dialogs.tsx"), ({ ReactorsDialog }) => <ReactorsDialog message={m} />);
