// Pins in the room: the button in its header, the action on a message, and the label above one.

import type { Chat } from "../../chat/chat.ts";
import { reasonOf } from "../../chat/reason.ts";
import { isolated } from "../../text/isolate.ts";
import { showPins } from "../../view/doors.tsx";
import { Icon, IconButton } from "../../view/icon.tsx";
import { hasCode } from "../../wire/errors.ts";
import type { Message } from "../../wire/types.ts";
import { words } from "../../words/words.ts";

export function PinsButton({ chat, room, goTo }: { chat: Chat; room: string; goTo: (id: string) => void }) {
  const count = chat.pins.by.value.size;
  if (count === 0) return null;
  return (
    <button type="button" class="icon-button pins-button" title={words.pins} aria-label={`${words.pins}: ${count}`} onClick={() => showPins(chat, room, goTo)}>
      <Icon name="pin" />
      {count}
    </button>
  );
}

export function PinAction({ chat, message: m, done }: { chat: Chat; message: Message; done?: () => void }) {
  const { pins, store } = chat;
  if (!pins.mayChange(store.rooms.get(m.room), store.me.value)) return null;
  const pinned = pins.by.value.has(m.id);
  const toggle = (): void => {
    pins.set(m, !pinned).catch((e: unknown) => chat.report(!pinned && hasCode(e, "conflict") ? words.pinsFull : reasonOf(e)));
    done?.();
  };
  return <IconButton name={pinned ? "unpin" : "pin"} label={pinned ? words.unpin : words.pin} onClick={toggle} />;
}

export function PinLabel({ chat, id }: { chat: Chat; id: string }) {
  const by = chat.pins.by.value.get(id);
  if (by === undefined) return null;
  const { users } = chat.store.people;
  return (
    <p class="pinned" data-testid="pinned">
      <Icon name="pin" />
      {by && users.get(by) ? words.pinnedBy(isolated(users.titleOf(by))) : words.pinned}
    </p>
  );
}
