import type { AdminGroup, AdminGroupList, GroupMemberList, GroupRoom, User } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/dialog-words.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { shownName } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";
import { offerUndo } from "../../ui/undo.tsx";
import { ask, change, confirmed, edit, get, show } from "./actions.tsx";
import { Tile } from "./glyph.tsx";
import { Button, Heading, List, type Row } from "./list.tsx";
import { addTo, userRow } from "./members.tsx";
import { roomLabel } from "./room-names.ts";
import { pickedRooms, roomField } from "./room-picker.tsx";

const load = () => get<AdminGroupList>("/admin/groups");

export function Groups() {
  const chat = useChat();
  const add = ({ name }: AdminGroup): void => addTo(chat, `@${name}`, (people) => change("POST", "/admin/groups", { name, add: people.map((p) => p.id) }));
  const row = (g: AdminGroup): Row => ({
    key: g.id,
    sign: <Tile name="groups" />,
    title: `@${g.name}`,
    details: [common.people(g.size), g.claim, ...g.rooms.slice(0, 3).map((r) => roomLabel(chat, r.id, r.name)), g.rooms.length > 3 && common.andMore(g.rooms.length - 3)],
    buttons: [{ label: common.addSomeone, run: () => add(g) }],
    menu: [
      { label: common.members, run: () => showPeople(chat, g) },
      { label: words.groupRooms, run: () => showRooms(chat, g) },
      { label: words.groupClaim, run: () => askClaim(g) },
      confirmed(common.delete, words.deleteAsk(isolated(`@${g.name}`)), words.deleteGroupText, () => change("DELETE", `/admin/groups/${g.id}`)),
    ],
  });
  return (
    <>
      <Heading title={words.sections.groups} text={words.groupsText} add={{ label: words.newGroup, run: askGroup }} />
      <List load={load} row={row} empty={words.noGroups} />
    </>
  );
}

function askGroup(): void {
  ask({
    title: words.newGroup,
    fields: [{ name: "name", label: common.roomName, hint: common.usernameHint, required: true }],
    submit: words.create,
    then: (v) => change("POST", "/admin/groups", { name: v["name"]!.trim().replace(/^@/, "") }),
  });
}

function showPeople(chat: Chat, { id, name }: AdminGroup): void {
  const people = (_: string, after: string) => get<GroupMemberList>(`/admin/groups/${id}/members`, { after });
  const remove = async (u: User): Promise<void> => {
    await change("POST", "/admin/groups", { name, remove: [u.id] });
    offerUndo(chat, common.memberRemoved(isolated(shownName(u))), () => change("POST", "/admin/groups", { name, add: [u.id] }));
  };
  const row = (u: User): Row => ({ ...userRow(u), buttons: [{ label: words.removePerson, run: () => remove(u) }] });
  show(`@${name}`, <List load={people} row={row} empty={common.noSuchMember} />);
}

function askClaim({ name, claim = "" }: AdminGroup): void {
  edit({
    title: `@${name}`,
    fields: [{ name: "claim", label: words.groupClaim, hint: words.groupClaimHint, value: claim }],
    then: (v) => change("POST", "/admin/groups", { name, claim: v["claim"]!.trim() }),
  });
}

function showRooms(chat: Chat, { id, name }: AdminGroup): void {
  const path = (room: string): string => `/admin/groups/${id}/rooms/${encodeURIComponent(room)}`;
  const rooms = async () => ({ items: (await load()).items.find((g) => g.id === id)?.rooms ?? [] });
  const row = (r: GroupRoom): Row => {
    const title = roomLabel(chat, r.id, r.name);
    return { key: r.id, sign: <Tile name="rooms" />, title, details: [], buttons: [confirmed(words.detachRoom, title, words.deleteGroupText, () => change("DELETE", path(r.id)))] };
  };
  const attach = (): void => {
    ask({
      title: `@${name}`,
      text: words.attachRoomText,
      fields: [roomField(chat, { name: "room", label: words.room, required: true })],
      submit: common.add,
      then: async (v) => {
        const [room] = await pickedRooms("room", v["room"]);
        await change("PUT", path(room!));
      },
    });
  };
  show(`${words.groupRooms} · ${isolated(`@${name}`)}`, [<Button label={words.attachRoom} run={attach} />, <List load={rooms} row={row} empty={words.noGroupRooms} />]);
}
