import { timelineKey } from "@klatch/client/core";
import { words } from "../../i18n/words.ts";
import { useChat } from "../../state/context.ts";
import { isolated } from "../../text/isolate.ts";

/** Says who is typing in a room, or in one of its threads. */
export function TypingLine({ room, root }: { room: string; root?: string }) {
  const chat = useChat();
  const { users: all, count } = chat.store.typing.of(timelineKey(room, root));
  const users = all.filter((user) => !chat.hides({ room, user }));
  return (
    <div class="typing" data-testid={root ? "thread-typing" : "typing"}>
      {words.typing(users.map((u) => isolated(chat.names.titleOf(u))), count - all.length + users.length)}
    </div>
  );
}
