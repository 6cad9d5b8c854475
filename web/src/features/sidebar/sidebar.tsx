import type { Room } from "@klatch/client";
import { useComputed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { words } from "../../i18n/words.ts";
import { base } from "../../offline/base-path.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { mayOnServer, mayOpenDirect } from "../../state/rights.ts";
import { roomName, shownUnread } from "../../state/room-text.ts";
import { roomHref } from "../../state/route.ts";
import { shownName } from "../../state/user-names.ts";
import { byName } from "../../text/collate.ts";
import { Avatar, Dot } from "../../ui/avatar.tsx";
import { Brand } from "../../ui/brand.tsx";
import { Confirm, openDialog } from "../../ui/dialog.tsx";
import { Icon, IconButton } from "../../ui/icon.tsx";
import { lazy } from "../../ui/lazy.tsx";
import { VirtualList } from "../../ui/virtual-list.tsx";
import { ActivityLink } from "../activity/controls.tsx";
import { messageSomeone } from "../people/open-dialog.tsx";
import { browseRooms, makeRoom, switchRoom } from "../rooms/open-dialog.tsx";
import { search } from "../search/open-dialog.tsx";
import { settings } from "../settings/open-dialog.tsx";

const AdminLink = lazy(async () => (await import("../admin/link.tsx")).AdminLink);
const Places = lazy(async () => (await import("../people/places.tsx")).Places);

export function Sidebar() {
  const chat = useChat();
  return (
    <nav class="sidebar" aria-label={words.roomsLandmark} data-testid="sidebar" onKeyDown={moveByArrows}>
      <div class="brand">
        <Brand />
      </div>
      <button type="button" class="search-door" aria-label={words.searchMessages} onClick={() => search(chat)}>
        <Icon name="search" />
        <span>{words.searchMessages}</span>
        <kbd>/</kbd>
      </button>
      <ul class="activity-door">
        <li>
          <button type="button" title={words.findPlace} onClick={() => switchRoom(chat)}>
            <Icon name="swap" />
            <span class="title">{words.switchRoom}</span>
          </button>
        </li>
        <ActivityLink />
      </ul>
      <div class="sections" data-scroller>
        <NamedRooms />
        <DirectRooms />
      </div>
      {chat.activity.value && <AdminLink /> /* once connected, not to delay the first messages */}
      {chat.activity.value && <Places />}
      <Me />
    </nav>
  );
}

function NamedRooms() {
  const chat = useChat();
  const ids = useComputed(() => {
    const named = chat.store.rooms.joined.value.filter((r) => !r.direct);
    return named.sort((a, b) => byName(roomName(a), roomName(b))).map((r) => r.id).join();
  });
  return (
    <section>
      <div class="section-title">
        <h2>{words.rooms}</h2>
        <IconButton name="compass" label={words.browseRooms} onClick={() => browseRooms(chat)} />
        {mayOnServer("create_room") && <IconButton name="plus" label={words.makeRoom} onClick={() => makeRoom(chat)} />}
      </div>
      <RoomList ids={ids.value} />
      {ids.value === "" && (
        <div class="none">
          <p>{words.noRooms}</p>
          <button type="button" onClick={() => browseRooms(chat)}>
            {words.browseRooms}
          </button>
          {mayOnServer("create_room") && (
            <button type="button" onClick={() => makeRoom(chat)}>
              {words.makeRoom}
            </button>
          )}
        </div>
      )}
    </section>
  );
}

function DirectRooms() {
  const chat = useChat();
  const ids = useComputed(() => {
    const direct = chat.store.rooms.joined.value.filter((r) => r.direct);
    return direct.sort((a, b) => ((a.last?.id ?? "") < (b.last?.id ?? "") ? 1 : -1)).map((r) => r.id).join();
  });
  if (!ids.value && !mayOpenDirect()) return null;
  return (
    <section>
      <div class="section-title">
        <h2>{words.directs}</h2>
        {mayOpenDirect() && <IconButton name="plus" label={words.messageSomeone} onClick={() => messageSomeone(chat)} />}
      </div>
      <RoomList ids={ids.value} />
      {ids.value === "" && <p class="none">{words.noDirects}</p>}
    </section>
  );
}

const link = (id: string) => <RoomLink id={id} />;

function RoomList({ ids }: { ids: string }) {
  const chat = useChat();
  const keys = useMemo(() => ids.split(",").filter(Boolean), [ids]);
  return <VirtualList keys={keys} row={link} current={chat.rooms.open.value} />;
}

function RoomLink({ id }: { id: string }) {
  const chat = useChat();
  const { store } = chat;
  const r = store.rooms.get(id);
  if (!r) return null;
  const current = chat.rooms.open.value === id;
  const unread = chat.roomPreferences.countOf(r);
  return (
    <a href={roomHref(id)} title={chat.handleOf(r) || undefined} class={unread > 0 ? "unread" : ""} aria-current={current ? "page" : undefined} data-testid="room-link">
      <Sign room={r} />
      <span class="title">
        <bdi>{chat.titleOf(r) || words.direct}</bdi>
      </span>
      {!current && chat.drafts.rooms.get(id) && <Icon name="pencil" label={words.draft} />}
      {chat.roomPreferences.byRoom.value[id]?.muted && <Icon name="muted" label={words.muted} />}
      {unread > 0 && <Badge room={r} unread={unread} />}
    </a>
  );
}

function Sign({ room: r }: { room: Room }) {
  const { store } = useChat();
  if (r.avatar) return <img class="icon" src={base + r.avatar} alt="" />;
  if (!r.direct) return <Icon name={r.private ? "lock" : "hash"} />;
  const other = store.others(r.id)[0];
  const status = other ? store.people.presence.get(other) : undefined;
  return <Dot status={status} label={status && words.status[status]} />;
}

/** Mentions have a badge of their own. The other one counts all unread messages, if there are more. */
function Badge({ room: { mentions }, unread }: { room: Room; unread: number }) {
  return (
    <>
      {mentions > 0 && (
        <span class="badge named" role="img" aria-label={words.mentionCount(shownUnread(mentions))} data-testid="badge">
          @ {shownUnread(mentions)}
        </span>
      )}
      {unread > mentions && (
        <span class="badge" role="img" aria-label={words.unread(shownUnread(unread), false)} data-testid="badge">
          {shownUnread(unread)}
        </span>
      )}
    </>
  );
}

function Me() {
  const chat = useChat();
  const me = chat.store.me.value;
  if (!me) return null;
  const name = shownName(me);
  const out = (): void => void chat.logout().catch((e: unknown) => chat.report(errorText(e)));
  const ask = (): void => openDialog(<Confirm title={words.signOutAsk} text={words.signOutText} yes={words.signOut} then={out} />);
  return (
    <div class="me">
      <Avatar id={me.id} name={name} picture={me.avatar} />
      <div class="who">
        <strong data-testid="my-name">
          <bdi>{name}</bdi>
        </strong>
        <span class="handle">
          <bdi>@{me.username}</bdi>
        </span>
      </div>
      <IconButton name="gear" label={words.settings} onClick={() => settings(chat)} />
      <IconButton name="leave" label={words.signOut} onClick={ask} />
    </div>
  );
}

/** The arrows go from the rooms to the direct messages and back; within either, see VirtualListController. */
function moveByArrows(e: KeyboardEvent): void {
  const step = e.key === "ArrowDown" ? 1 : e.key === "ArrowUp" ? -1 : 0;
  const nav = e.currentTarget as HTMLElement;
  const links = [...nav.querySelectorAll<HTMLElement>("li a")];
  const at = links.indexOf(document.activeElement as HTMLElement);
  if (step === 0 || at < 0) return;
  e.preventDefault();
  links[at + step]?.focus();
}
