// The settings of a room, and who may do what in it: a chunk of its own.

import type { Member, RoleInRoom, Room, RoomChange } from "@klatch/client";
import { useComputed, useSignal } from "@preact/signals";
import { useEffect, useId } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { locale } from "../../i18n/words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { notifying } from "../../state/preferences.ts";
import { can, mayOnServer } from "../../state/rights.ts";
import { levels } from "../../state/room-preferences.ts";
import { roomName } from "../../state/room-text.ts";
import { shownName } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";
import { firstIdAt } from "../../text/ulid.ts";
import { Choice } from "../../ui/choice.tsx";
import { Avatar } from "../../ui/avatar.tsx";
import { closeDialog, Confirm, Dialog, openDialog } from "../../ui/dialog.tsx";
import { Form, type Values } from "../../ui/form.tsx";
import { IconButton } from "../../ui/icon.tsx";
import { PictureField } from "../../ui/picture-field.tsx";
import { Section } from "../../ui/section.tsx";
import { mayRemove } from "../moderation/may-remove.ts";
import { RoomBans, RoomRules } from "../moderation/room-moderation.tsx";
import { showPerson } from "../people/open-dialog.tsx";
import { RoomRetention } from "../retention/room-retention.tsx";
import { Saved } from "../settings/saved.tsx";
import { AddEveryone } from "./add-everyone.tsx";
import { askSuccessor, askToLeave, leaveText } from "./successor.tsx";

const mostShown = 50;
const mostCounted = 10; // pages
const roles = ["member", "moderator", "owner"] as const;

export function RoomSettings({ chat, id }: { chat: Chat; id: string }) {
  const r = chat.store.rooms.get(id);
  if (!r) return null;
  return (
    <Dialog title={words.roomSettings}>
      {r.role && (
        <Section title={words.notifications}>
          <Notifications chat={chat} room={r} />
        </Section>
      )}
      {can(id, "change_room") && (
        <Section title={roomName(r)}>
          <PictureField id={r.id} name={roomName(r)} picture={r.avatar} change={async (p) => chat.store.rooms.setFacts(await api.setRoomAvatar(r.id, p))} />
          <Facts chat={chat} room={r} />
        </Section>
      )}
      {can(id, "set_topic") && (
        <Section title={roomName(r)}>
          <Saved>{(done) => <Form fields={[{ name: "topic", label: words.topic, value: r.topic }]} submit={words.save} then={(v) => api.updateRoom(id, { topic: v["topic"]!.trim() }).then(done)} focus={false} />}</Saved>
        </Section>
      )}
      {can(id, "set_rules") && <RoomRules chat={chat} room={r} />}
      <RoomRetention chat={chat} room={id} />
      {!r.direct && (
        <Section title={words.members}>
          {mayOnServer("administer") && !r.private && !r.archived && <ForNewcomers chat={chat} room={r} />}
          <People chat={chat} room={r} />
        </Section>
      )}
      {can(id, "ban_members") && <RoomBans room={id} />}
      {can(id, "leave") && (
        <Section title={words.leaveRoom}>
          <Leave chat={chat} room={r} />
        </Section>
      )}
      {can(id, "delete_room") && (
        <Section title={words.deleteRoom}>
          <Delete chat={chat} room={r} />
        </Section>
      )}
    </Dialog>
  );
}

function Notifications({ chat, room: r }: { chat: Chat; room: Room }) {
  const id = useId();
  const level = chat.roomPreferences.byRoom.value[r.id]?.level ?? "default";
  const offered = levels.filter((l) => l !== "nothing" || l === level); // Mute does that; other clients may have set it
  return (
    <>
      {notifying.value === "off" && <p class="soft">{words.notifyOff}</p>}
      <Choice label={words.notifyOf} name="level" values={["default", ...offered]} names={words.levels} chosen={level} choose={(level) => chat.roomPreferences.set(r.id, { level })} />
      {level === "default" && <p class="hint">{words.defaultLevel(words.levels[chat.roomPreferences.account.levelOf(r)])}</p>}
      <div class="field check">
        <input
          id={id}
          type="checkbox"
          checked={chat.roomPreferences.byRoom.value[r.id]?.muted ?? false}
          aria-describedby={`${id}-hint`}
          onChange={(e) => chat.roomPreferences.set(r.id, { muted: e.currentTarget.checked })}
        />
        <label for={id}>{words.mute}</label>
        <span class="hint" id={`${id}-hint`}>
          {words.muteHint}
        </span>
      </div>
    </>
  );
}

/** Administrators decide whether new accounts join a public room. */
function ForNewcomers({ chat, room: r }: { chat: Chat; room: Room }) {
  const id = useId();
  const change = async (on: boolean): Promise<void> => {
    await api.request("PATCH", `/admin/rooms/${r.id}`, { default: on });
    chat.store.rooms.setFacts({ ...(chat.store.rooms.peek(r.id) ?? r), default: on });
  };
  return (
    <>
      <div class="field check">
        <input id={id} type="checkbox" checked={r.default ?? false} onChange={(e) => void change(e.currentTarget.checked).catch((x: unknown) => chat.report(errorText(x)))} />
        <label for={id}>{words.forNewcomers}</label>
      </div>
      {r.default && <AddEveryone room={r.id} done={() => void chat.members.load(r.id)} />}
    </>
  );
}

function Facts({ chat, room: r }: { chat: Chat; room: Room }) {
  const fields = [
    { name: "title", label: words.roomName, value: roomName(r), required: true },
    { name: "topic", label: words.topic, value: r.topic },
    ...(r.private && !can(r.id, "make_public") ? [] : [{ name: "private", label: words.private, type: "checkbox" as const, hint: words.privateHint, value: String(r.private) }]),
  ];
  const change = async (now: RoomChange): Promise<void> => {
    const { name, title = "", topic, private: hidden } = await api.updateRoom(r.id, now);
    chat.store.rooms.setFacts({ ...(chat.store.rooms.peek(r.id) ?? r), name, title, topic, private: hidden });
  };
  const save = async (v: Values): Promise<void> => {
    const now: RoomChange = { title: v["title"]!.trim(), topic: v["topic"]!.trim() };
    if (v["private"]) now.private = v["private"] === "true";
    if (!r.private || now.private !== false) return change(now);
    const text = words.openText(await countMessages(r.id));
    const agreed = (): void => void change(now).then(() => chat.report(words.saved), (e: unknown) => chat.report(errorText(e)));
    openDialog(<Confirm title={words.openAsk(roomName(r))} text={text} yes={words.makePublic} then={agreed} />);
  };
  return <Saved>{(done) => <Form fields={fields} submit={words.save} then={(v) => save(v).then(done)} focus={false} />}</Saved>;
}

/** How many messages a room has, as far as it takes few requests to count them. */
async function countMessages(room: string): Promise<string> {
  let count = 0;
  let id = firstIdAt(0);
  for (let pages = 0; pages < mostCounted; pages++) {
    const { items, next } = await api.messages(room, { after: id, limit: 200 });
    count += items.filter((m) => !m.deleted).length;
    if (next === null) return count.toLocaleString(locale);
    id = items.at(-1)?.id ?? next;
  }
  return `${count.toLocaleString(locale)}+`;
}

function People({ chat, room: r }: { chat: Chat; room: Room }) {
  const { people } = chat.store;
  const wanted = useSignal("");
  const error = useSignal("");
  useEffect(() => void (r.role ? chat.members.need(r.id) : chat.members.load(r.id)).then(() => chat.members.many(r.id)), [r.id]);
  const found = useComputed(() => {
    const w = wanted.value.trim().toLowerCase().replace(/^@/, "");
    const all = people.members.get(r.id) ?? [];
    const named = all.filter((m) => m.username.includes(w) || m.display_name.toLowerCase().includes(w));
    const weight = (m: Member): number => -roles.indexOf((m.room_role || "member") as (typeof roles)[number]);
    return named.sort((a, b) => weight(a) - weight(b) || a.username.localeCompare(b.username));
  });
  const act = async (what: () => Promise<void>): Promise<void> => {
    error.value = "";
    try {
      await what();
    } catch (e) {
      error.value = sentence(errorText(e));
    }
    await chat.members.load(r.id);
  };
  const shown = found.value.slice(0, mostShown);
  return (
    <>
      <input type="search" class="find" aria-label={words.findMember} placeholder={words.findMember} onInput={(e) => (wanted.value = e.currentTarget.value)} />
      <p class="form-error" role="alert">
        {error.value}
      </p>
      <ul class="browse">
        {shown.map((m) => (
          <Person key={m.id} chat={chat} room={r} member={m} act={act} />
        ))}
      </ul>
      {shown.length === 0 && <p class="soft">{words.noSuchMember}</p>}
      {found.value.length > mostShown && <p class="soft">{words.more(found.value.length - mostShown)}</p>}
    </>
  );
}

interface PersonProps {
  chat: Chat;
  room: Room;
  member: Member;
  act: (what: () => Promise<void>) => Promise<void>;
}

function Person({ chat, room: r, member: m, act }: PersonProps) {
  const name = shownName(m);
  const setRole = (role: RoleInRoom): Promise<void> =>
    act(async () => {
      const change = (): Promise<void> => api.setMember(r.id, m.id, role);
      if (m.id !== chat.store.myId || !(await askSuccessor(chat, r, words.save, change))) await change();
    });
  return (
    <li>
      <Avatar id={m.id} name={name} picture={m.avatar} />
      <div class="about">
        <strong>
          <button type="button" class="name" onClick={() => showPerson(chat, m.id)}>
            <bdi>{name}</bdi>
          </button>
        </strong>
        <span>
          <bdi>@{m.username}</bdi>
        </span>
      </div>
      {can(r.id, "set_roles") && (m.role !== "guest" || m.room_role !== "member") ? (
        <select aria-label={words.roleOf(isolated(name))} value={m.room_role || "member"} onChange={(e) => void setRole(e.currentTarget.value as RoleInRoom)}>
          {roles.map((role) => (
            <option key={role} value={role}>
              {words.roles[role]}
            </option>
          ))}
        </select>
      ) : (
        <span>{m.role === "guest" ? words.role.guest : words.role[m.room_role]}</span>
      )}
      {mayRemove(chat, r.id, m.id, "remove_members") && (
        <IconButton name="close" label={words.removeMember(isolated(name))} onClick={() => void act(() => api.removeMember(r.id, m.id))} />
      )}
    </li>
  );
}

function Leave({ chat, room: r }: { chat: Chat; room: Room }) {
  return (
    <>
      <p class="soft">{leaveText(r)}</p>
      <button type="button" onClick={() => askToLeave(chat, r)}>
        {words.leave}
      </button>
    </>
  );
}

function Delete({ chat, room: r }: { chat: Chat; room: Room }) {
  const remove = async (v: Values): Promise<void> => {
    if (v["confirm"]!.trim() !== roomName(r)) throw new Error(words.wrongName);
    await api.deleteRoom(r.id);
    closeDialog();
    if (!chat.store.rooms.peek(r.id)) return; // the notice was faster
    chat.store.removeRoom(r.id);
    chat.report(words.roomDeleted);
  };
  return (
    <div class="dangerous">
      <p class="soft">{words.deleteRoomText}</p>
      <Form fields={[{ name: "confirm", label: words.typeName(roomName(r)) }]} submit={words.deleteRoom} then={remove} focus={false} />
    </div>
  );
}
