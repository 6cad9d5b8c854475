// What a root shows of its thread beside the number of replies. It has the button's height, so no row moves when it loads.

import type { Thread } from "@klatch/client";
import { useLayoutEffect } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { isolated } from "../../text/isolate.ts";
import { pastTime } from "../../text/brief-time.ts";
import { fullTime } from "../../text/time.ts";
import { Avatar } from "../../ui/avatar.tsx";

const maxParticipants = 3;

export interface SummaryProps {
  root: string;
  thread: Thread;
}

export function Summary({ root, thread: { last, participants } }: SummaryProps) {
  const chat = useChat();
  const shown = participants.slice(0, maxParticipants);
  useLayoutEffect(() => shown.forEach((id) => void chat.lookup.user(id)), [participants]);
  return (
    <>
      {Boolean(chat.activity.value?.stateOf(root)?.unread) && (
        <span class="badge named" data-testid="thread-unread">
          {words.newLine}
        </span>
      )}
      <time dateTime={last.at} title={fullTime(last.at)}>
        {words.lastReply(pastTime(last.at))}
      </time>
      <span class="participants" role="img" aria-label={words.participants(shown.map((id) => isolated(chat.names.titleOf(id))).join(", "))}>
        {shown.map((id) => (
          <Avatar key={id} id={id} name={chat.names.nameOf(id)} picture={chat.store.people.users.get(id)?.avatar} />
        ))}
      </span>
    </>
  );
}
