// Shows a call to those who are not in it.

import type { Message } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { can } from "../../state/rights.ts";
import { shownName } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { Icon } from "../../ui/lazy-icon.tsx";
import { addStyles } from "../../ui/styles.ts";
import { callIn, type CallChanged } from "./calls.ts";
import css from "./presence.css?inline";
import { current, join } from "./session.ts";

addStyles(css);

const maxFaces = 3;

/** Reports whether this tab is in a room's call, or connecting to it. */
export const isIn = (room: string): boolean => current.value?.room === room && current.value.status !== "failed";

export function namesIn({ names }: Chat, { users = [], count }: CallChanged): string {
  const known = users.map((u) => isolated(names.titleOf(u.id)));
  return count > known.length ? `${known.join(", ")} ${words.andMore(count - known.length)}` : new Intl.ListFormat(words.lang).format(known);
}

export function Faces({ call: { users = [], count } }: { call: CallChanged }) {
  const shown = users.slice(0, count > maxFaces ? maxFaces - 1 : maxFaces);
  return (
    <span class="call-faces" aria-hidden="true">
      {shown.map((u) => <Avatar key={u.id} id={u.id} name={shownName(u)} picture={u.avatar} />)}
      {count > shown.length && <span class="avatar rest">+{count - shown.length}</span>}
    </span>
  );
}

/** Shows who is in a room's call, in its row of the sidebar. */
export function CallMark({ room }: { room: string }) {
  const chat = useChat();
  const call = callIn(chat, room);
  if (!call) return null;
  const who = words.calling.with(namesIn(chat, call));
  return (
    <span class="call-mark" role="img" title={who} aria-label={who} data-testid="call-mark">
      <Icon name="phone" />
      <Faces call={call} />
    </span>
  );
}

/** Ends the line of a call that is in progress. */
export function InProgress({ line: { room, id } }: { line: Message }) {
  const chat = useChat();
  if (callIn(chat, room)?.id !== id) return null;
  return (
    <span class="call-progress">
      {`· ${words.calling.inProgress} `}
      {can(room, "react") && !isIn(room) && (
        <button type="button" class="call-join" aria-label={words.calling.join} onClick={() => join(chat, room)}>
          {words.join}
        </button>
      )}
    </span>
  );
}
