import { isAside, type Room } from "@klatch/client";
import { useSignal, type Signal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import { words } from "../../i18n/words.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { roomName } from "../../state/room-text.ts";
import { home, route } from "../../state/route.ts";
import { isolated } from "../../text/isolate.ts";
import { Confirm, openDialog } from "../../ui/dialog.tsx";
import { Icon, IconButton } from "../../ui/icon.tsx";
import { Composer, type Mode } from "../composer/composer.tsx";
import { messageSomeone, showPerson } from "../people/open-dialog.tsx";
import { PinsButton } from "../pins/controls.tsx";
import { pinsOf } from "../pins/pins.ts";
import { search } from "../search/open-dialog.tsx";
import { opened } from "../threads/open-thread.ts";
import { MessageListController } from "../timeline/message-list-controller.ts";
import { Announcer, MessageList } from "../timeline/message-list.tsx";
import { jumpToDate } from "../timeline/open-dialog.tsx";
import type { RowActions } from "../timeline/row-actions.ts";
import { browseRooms, makeRoom, roomSettings } from "./open-dialog.tsx";

interface RoomProps {
  id: string;
  members: Signal<boolean>;
}

/** The room that is open, a way into it, or what there is to do when none is. */
export function RoomPane({ members }: { members: Signal<boolean> }) {
  const chat = useChat();
  const { store } = chat;
  const id = chat.rooms.open.value;
  const r = store.rooms.get(id);
  return (
    <main class="room" id="room">
      {!r ? !id && <Welcome /> : r.role ? <OpenRoom key={id} id={id} members={members} /> : <Stranger key={id} room={r} />}
    </main>
  );
}

function OpenRoom({ id, members }: RoomProps) {
  const chat = useChat();
  const mode = useSignal<Mode>({ kind: "post" });
  const controller = useMemo(() => new MessageListController(chat, id), [chat, id]);
  const insertion = useSignal("");
  const act = useMemo(() => actions(chat, id, mode, controller, insertion), [chat, id, controller]);
  const r = chat.store.rooms.get(id);
  const message = route.value.kind === "room" && route.value.room === id ? route.value.message : "";
  useEffect(() => {
    if (message) act.goTo(message);
  }, [message]);
  useEffect(() => () => void (opened.value = null), []); // its thread acts on this room's parts
  useEffect(() => {
    void pinsOf(chat).show(id);
    return () => void pinsOf(chat).show("");
  }, [chat, id]);
  if (!r) return null;
  return (
    <>
      <Head room={r} members={members} act={act} />
      <MessageList id={id} controller={controller} act={act} />
      <Announcer id={id} />
      <TypingLine id={id} />
      {r.archived ? (
        <p class="archived" role="status">
          {words.archived}
        </p>
      ) : (
        <Composer id={id} title={chat.titleOf(r) || words.direct} mode={mode} insertion={insertion} posted={() => controller.toNewest()} />
      )}
    </>
  );
}

function actions(chat: Chat, room: string, mode: Signal<Mode>, controller: MessageListController, insertion: Signal<string>): RowActions {
  const report = (e: unknown): void => chat.report(errorText(e));
  const showThread = (id: string): void => {
    const m = chat.store.timeline(room).message(id);
    if (m && isAside(m)) act.thread(m.reply_to!, id);
  };
  const act: RowActions = {
    react: (m, emoji) => void chat.client.toggleReaction(m, emoji).catch(report),
    reply: (to) => void (mode.value = { kind: "reply", to }),
    edit: (message) => void (mode.value = { kind: "edit", message }),
    remove: (m) => {
      const then = (): void => void chat.client.delete(m).catch(report);
      openDialog(<Confirm title={words.deleteAsk} text={words.deleteText} yes={words.delete} then={then} />);
    },
    markUnread: (m) => controller.markUnreadFrom(m.id),
    goTo: (id) => void controller.goTo(id).then((found) => (found ? showThread(id) : chat.report(words.goneMessage)), report),
    who: (user) => {
      const archived = chat.store.rooms.peek(room)?.archived;
      showPerson(chat, user, archived ? undefined : (name) => (insertion.value = `@${name} `));
    },
    retry: (nonce) => chat.client.retry(nonce),
    discard: (nonce) => chat.discard(nonce),
    thread: (id, reply = "") => void (opened.value = { room, id, reply, act }),
  };
  return act;
}

function Head({ room: r, members, act }: { room: Room; members?: Signal<boolean>; act?: RowActions }) {
  const chat = useChat();
  const toggle = (): void => {
    members!.value = !members!.value || opened.peek() !== null; // a thread stands in their place
    opened.value = null;
  };
  return (
    <header class="room-head">
      <a class="icon-button back" href={home} aria-label={words.back} title={words.back}>
        <Icon name="back" />
      </a>
      <div class="titles">
        <h1 data-testid="room-title">
          {!r.direct && <Icon name={r.private ? "lock" : "hash"} />}
          <bdi>{chat.titleOf(r) || words.direct}</bdi>
        </h1>
        {r.topic && (
          <p title={r.topic} tabIndex={-1}>
            <bdi>{r.topic}</bdi>
          </p>
        )}
      </div>
      {act && <PinsButton chat={chat} room={r.id} goTo={act.goTo} />}
      {act && <IconButton name="search" label={words.searchMessages} onClick={() => search(chat)} />}
      {act && <IconButton name="calendar" label={words.jumpToDate} onClick={() => jumpToDate(r.id, act.goTo)} />}
      {act && <IconButton name="sliders" label={words.roomSettings} onClick={() => roomSettings(chat, r.id)} />}
      {members && (
        <IconButton name="users" label={words.members} expanded={members.value && !opened.value} controls="members" onClick={toggle} />
      )}
    </header>
  );
}

function TypingLine({ id }: { id: string }) {
  const chat = useChat();
  const { store } = chat;
  const { users: all, count } = store.typing.of(id);
  const users = all.filter((user) => !chat.hides({ room: id, user }));
  return (
    <div class="typing" data-testid="typing">
      {words.typing(users.map((u) => isolated(chat.names.titleOf(u))), count - all.length + users.length)}
    </div>
  );
}

function Welcome() {
  const chat = useChat();
  return (
    <div class="empty" data-testid="welcome">
      <Cups />
      <h1>{words.welcome}</h1>
      <p>{words.welcomeText}</p>
      <div class="actions">
        <button type="button" class="primary" onClick={() => makeRoom(chat)}>
          {words.makeRoom}
        </button>
        <button type="button" onClick={() => browseRooms(chat)}>
          {words.browseRooms}
        </button>
        <button type="button" onClick={() => messageSomeone(chat)}>
          {words.messageSomeone}
        </button>
      </div>
    </div>
  );
}

/** Two cups on a table: a talk over coffee. */
function Cups() {
  return (
    <svg class="cups" viewBox="0 0 96 56" aria-hidden="true">
      <path class="steam" d="M24 4c-4 5 4 7 0 12M34 2c-4 5 4 7 0 12M64 8c-4 5 4 7 0 12M74 6c-4 5 4 7 0 12" />
      <path class="cup" d="M12 22h34v12a13 13 0 0 1-13 13h-8a13 13 0 0 1-13-13z" />
      <path class="cup other" d="M52 26h34v10a12 12 0 0 1-12 12H64a12 12 0 0 1-12-12z" />
      <path class="line" d="M12 26h-3a6 6 0 0 0 0 12h4M86 30h3a5.500 5.500 0 0 1 0 11h-4M4 53h88" />
    </svg>
  );
}

function Stranger({ room: r }: { room: Room }) {
  const chat = useChat();
  const join = (): void => void chat.rooms.join(r.id).catch((e: unknown) => chat.report(errorText(e)));
  return (
    <>
      <Head room={r} />
      <div class="empty">
        <h2>{roomName(r)}</h2>
        <p dir="auto">{r.topic || words.notMember}</p>
        <div class="actions">
          <button type="button" class="primary" onClick={join}>
            {words.joinTheRoom}
          </button>
        </div>
      </div>
    </>
  );
}
