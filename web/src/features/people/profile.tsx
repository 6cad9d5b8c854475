// Who somebody is: a chunk of its own.

import type { User } from "@klatch/client";
import { BlockLoader } from "@klatch/client/core";
import { useLayoutEffect } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { locale } from "../../i18n/words.ts";
import type { Chat } from "../../state/chat.ts";
import { colleaguesOf } from "../../state/colleagues.ts";
import { errorText } from "../../state/error-text.ts";
import { useGroupsOf } from "../../state/group-people.ts";
import { MemberLists } from "../../state/member-lists.ts";
import { isAppMode, isGuest, mayOnServer, mayOpenDirect } from "../../state/rights.ts";
import { directRoom } from "../../state/room-changes.ts";
import { goTo, roomHref } from "../../state/route.ts";
import { isDeleted } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";
import { Avatar, Dot } from "../../ui/avatar.tsx";
import { closeDialog, Confirm, openDialog } from "../../ui/dialog.tsx";
import { Icon, IconButton } from "../../ui/lazy-icon.tsx";
import { Menu, Popover, type Anchor } from "../../ui/popover.tsx";
import { addStyles } from "../../ui/styles.ts";
import { banFromServer, mayBan } from "../moderation/may-ban.ts";
import { mayRemove } from "../moderation/may-remove.ts";
import { banAndDelete, banFromRoom } from "../moderation/open-dialog.tsx";
import { settings } from "../settings/open-dialog.tsx";
import { NewcomerNote } from "./newcomer-note.tsx";
import { PauseControl } from "./pause.tsx";
import css from "./profile.css?inline";
import { statusWithEnd } from "./status.tsx";

addStyles(css);

interface PersonProps {
  chat: Chat;
  id: string;
  anchor: Anchor | undefined;
  mention?: (name: string) => void;
}

export function Person(props: PersonProps) {
  const { chat, id, anchor } = props;
  const { people } = chat.store;
  useLayoutEffect(() => {
    const lists = chat.client.core.part(MemberLists);
    const covered = lists.covers(id);
    if (!covered) people.presence.delete(id); // it is outdated, and the open room's list may have it
    const stops = [id !== chat.store.myId && chat.client.watch({ users: [id] }), !covered && lists.follow(chat.rooms.open)];
    colleaguesOf(chat).refresh(id);
    return () => stops.forEach((stop) => stop && stop());
  }, [id]);
  const teams = useGroupsOf(id, chat.store.myId).map((g) => isolated(`@${g.name}`));
  const user = people.users.get(id);
  if (!user) return null;
  const profile = colleaguesOf(chat).get(id);
  const presence = people.presence.get(id);
  const name = chat.names.nameOf(id);
  const time = profile?.time_zone && timeIn(profile.time_zone, chat.store.now());
  const state = profile?.inactive ? words.alone.disabled : [presence && words.status[presence], user.bot && words.bot, profile?.user.role === "guest" && words.guest].filter(Boolean).join(" · ");
  return (
    <Popover anchor={anchor} title={name}>
      <div class="profile" data-testid="person">
        <div class="person">
          <Avatar id={id} name={name} picture={user.avatar} />
          <div>
            <strong><bdi>{name}</bdi></strong>
            {profile?.title && <p><bdi>{profile.title}</bdi></p>}
            {!isDeleted(user) && <p class="handle"><bdi>@{user.username}</bdi></p>}
          </div>
        </div>
        {profile?.status && <p class="profile-status" dir="auto">{statusWithEnd(profile)}</p>}
        {!isDeleted(user) && (
          <>
            <ul>
              {state && <li><Dot status={presence} />{state}</li>}
              {time && <li><Icon name="clock" />{words.localTime(time)}</li>}
              {teams.length > 0 && <li><Icon name="users" />{teams.join(" ")}</li>}
            </ul>
            {mayOnServer("moderate") && user.role === "user" && !isAppMode() && <NewcomerNote chat={chat} id={id} />}
            {id === chat.store.myId ? <OwnActions chat={chat} /> : <Actions {...props} user={user} active={profile ? !profile.inactive : !isGuest()} />}
          </>
        )}
      </div>
    </Popover>
  );
}

function timeIn(timeZone: string, now: number): string {
  try {
    return new Date(now).toLocaleTimeString(locale, { timeStyle: "short", timeZone });
  } catch {
    return ""; // the zone is newer than this browser
  }
}

function OwnActions({ chat }: { chat: Chat }) {
  return (
    <>
      <button type="button" onClick={() => settings(chat)}>{words.editProfile}</button>
      <PauseControl chat={chat} />
    </>
  );
}

function Actions({ chat, id, anchor, mention, user, active }: PersonProps & { user: User; active: boolean }) {
  const report = (e: unknown): void => chat.report(errorText(e));
  const message = async (): Promise<void> => {
    const r = await directRoom(chat, id);
    closeDialog();
    goTo(roomHref(r.id));
  };
  const call = (): void => {
    closeDialog();
    mention?.(user.username);
  };
  const more = (): void => openDialog(<MoreActions chat={chat} user={user} anchor={anchor} />);
  return (
    <div class="profile-actions">
      {/* Outside of apps, the two may have a direct room already. Otherwise the server says why they cannot start one. */}
      {active && (mayOpenDirect() || !isAppMode()) && <button type="button" class="primary" onClick={() => void message().catch(report)}>{words.message}</button>}
      {active && mention && <button type="button" onClick={call}>{words.mention}</button>}
      <IconButton name="more" label={words.moreAboutPerson} onClick={more} />
    </div>
  );
}

function MoreActions({ chat, user, anchor }: Pick<PersonProps, "chat" | "anchor"> & { user: User }) {
  const { id } = user;
  const blocked = chat.blocked.value.has(id);
  const block = (): void => void setBlock(chat, id, !blocked).catch((e: unknown) => chat.report(errorText(e)));
  const ask = (): void => openDialog(<Confirm title={words.blockAsk(isolated(chat.names.titleOf(id)))} text={words.blockText} yes={words.block} then={block} />);
  const room = chat.store.rooms.get(chat.rooms.open.value);
  const items = [
    blocked ? { label: words.unblock, run: block } : { label: words.block, run: ask },
    room !== undefined && mayRemove(chat, room.id, id, "ban_members") && { label: words.banFromRoom, run: () => banFromRoom(room, user) },
    mayBan(user) && { label: words.banFromServer, danger: true, run: () => banFromServer(user) },
    mayOnServer("administer") && { label: words.banAndDelete, danger: true, run: () => banAndDelete(user) },
  ];
  return <Menu anchor={anchor} title={chat.names.titleOf(id)} items={items} />;
}

async function setBlock(chat: Chat, user: string, on: boolean): Promise<void> {
  await chat.client.api.block(user, on);
  chat.client.core.part(BlockLoader).changed(user, on); // the socket may be down
  colleaguesOf(chat).refresh(user);
}
