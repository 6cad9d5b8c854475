// Who somebody is: a chunk of its own.

import { BlockLoader } from "@klatch/client/core";
import { words } from "../../i18n/lazy-words.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText } from "../../state/error-text.ts";
import { mayOnServer } from "../../state/rights.ts";
import { directRoom } from "../../state/room-changes.ts";
import { goTo, roomHref } from "../../state/route.ts";
import { isolated } from "../../text/isolate.ts";
import { Avatar, Dot } from "../../ui/avatar.tsx";
import { closeDialog, Confirm, Dialog, openDialog } from "../../ui/dialog.tsx";
import { mayRemove } from "../moderation/may-remove.ts";
import { banAndDelete, banFromRoom } from "../moderation/open-dialog.tsx";

interface PersonProps {
  chat: Chat;
  id: string;
  mention?: (name: string) => void;
}

export function Person({ chat, id, mention }: PersonProps) {
  const { people } = chat.store;
  const user = people.users.get(id);
  if (!user) return null;
  const status = people.presence.get(id);
  const name = chat.names.nameOf(id);
  const message = (): void => {
    directRoom(chat, user.username).then(
      (r) => {
        closeDialog();
        goTo(roomHref(r.id));
      },
      (e: unknown) => chat.report(errorText(e)),
    );
  };
  const blocked = chat.blocked.value.has(id);
  const block = (): void => void setBlock(chat, id, !blocked).catch((e: unknown) => chat.report(errorText(e)));
  const ask = (): void => openDialog(<Confirm title={words.blockAsk(isolated(chat.names.titleOf(id)))} text={words.blockText} yes={words.block} then={block} />);
  const call = (): void => {
    closeDialog();
    mention?.(user.username);
  };
  const room = chat.store.rooms.get(chat.rooms.open.value);
  const bansFromRoom = room && mayRemove(chat, room.id, id, "ban_members");
  const bansFromServer = mayOnServer("administer") && id !== chat.store.myId;
  return (
    <Dialog title={name}>
      <div class="person" data-testid="person">
        <Avatar id={id} name={name} picture={user.avatar} />
        <div class="who">
          <span>
            <bdi>@{user.username}</bdi>
          </span>
          <span class="soft">
            <Dot status={status} /> {[status && words.status[status], user.bot && words.bot].filter(Boolean).join(" · ")}
          </span>
        </div>
      </div>
      {id !== chat.store.myId && (
        <div class="choices">
          <button type="button" onClick={blocked ? block : ask}>
            {blocked ? words.unblock : words.block}
          </button>
          {mention && (
            <button type="button" onClick={call}>
              {words.mention}
            </button>
          )}
          <button type="button" class="primary" onClick={message}>
            {words.message}
          </button>
        </div>
      )}
      {(bansFromRoom || bansFromServer) && (
        <div class="moderate">
          {bansFromRoom && (
            <button type="button" onClick={() => banFromRoom(room, user)}>
              {words.banFromRoom}
            </button>
          )}
          {bansFromServer && (
            <button type="button" onClick={() => banAndDelete(user)}>
              {words.banAndDelete}
            </button>
          )}
        </div>
      )}
    </Dialog>
  );
}

async function setBlock(chat: Chat, user: string, on: boolean): Promise<void> {
  await chat.client.api.block(user, on);
  chat.client.core.part(BlockLoader).changed(user, on); // the socket may be down
}
