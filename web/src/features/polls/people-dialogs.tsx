// The whole lists of those who have voted in a poll, or reacted to a message.

import type { Message, User, Voter } from "@klatch/client";
import { words } from "../../i18n/dialog-words.ts";
import type { MessageRef } from "../../state/message-details.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { Emoji } from "../../ui/emoji.tsx";
import { PeopleList } from "./people-list.tsx";

const pathOf = ({ room, id }: MessageRef): string => `/rooms/${room}/messages/${id}`;

export function VotersDialog({ message, voters }: { message: MessageRef; voters: number }) {
  return (
    <Dialog title={words.voters(voters)}>
      <PeopleList<Voter>
        title={words.asks.answers}
        path={`${pathOf(message)}/poll/voters`}
        userOf={(v) => v.user}
        noteOf={(v) => v.texts.join(", ")}
        testid="voters"
      />
    </Dialog>
  );
}

export function ReactorsDialog({ message }: { message: Message }) {
  return (
    <Dialog title={words.whoReacted}>
      {message.reactions?.map(({ emoji, count }) => (
        <PeopleList<User>
          key={emoji}
          title={
            <>
              <Emoji text={emoji} /> {count}
            </>
          }
          path={`${pathOf(message)}/reactions/${encodeURIComponent(emoji)}`}
          userOf={(u) => u}
          testid="reacted"
        />
      ))}
    </Dialog>
  );
}
