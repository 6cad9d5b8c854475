import type { Group, GroupList, User } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { isolated } from "../../text/isolate.ts";
import { ask, change, confirmed, get, show } from "./actions.tsx";
import { Tile } from "./glyph.tsx";
import { Heading, List, type Row } from "./list.tsx";
import { addTo, userRow } from "./members.tsx";

const load = () => get<GroupList>("/groups");

export function Groups() {
  const chat = useChat();
  const add = ({ name }: Group): void => addTo(chat, `@${name}`, (people) => change("POST", "/admin/groups", { name, add: people.map((p) => p.id) }));
  const row = (g: Group): Row => ({
    key: g.id,
    sign: <Tile name="groups" />,
    title: `@${g.name}`,
    details: [common.people(g.members.length)],
    buttons: [{ label: common.addSomeone, run: () => add(g) }],
    menu: [
      { label: common.members, run: () => showPeople(g) },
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

function showPeople({ id, name }: Group): void {
  const people = async (): Promise<{ items: User[] }> => {
    const ids = (await load()).items.find((g) => g.id === id)?.members.join();
    return ids ? get("/users", { ids }) : { items: [] };
  };
  const row = (u: User): Row => ({ ...userRow(u), buttons: [{ label: words.removePerson, run: () => change("POST", "/admin/groups", { name, remove: [u.id] }) }] });
  show(`@${name}`, <List load={people} row={row} empty={common.noSuchMember} />);
}
