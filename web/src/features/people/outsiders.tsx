// Says that a sent message names people who are not in the room, and offers to add them.

import type { Message, PersonList, User } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { mentionedNames } from "../../markdown/display-names.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { loadGroup } from "../../state/group-people.ts";
import { groups } from "../../state/groups.ts";
import { can } from "../../state/rights.ts";
import { shownName } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";
import { IconButton } from "../../ui/lazy-icon.tsx";
import { addStyles } from "../../ui/styles.ts";
import { mentionLimit, reachOf } from "../composer/mention-limit.ts";
import { addPeople } from "./add-people.ts";
import css from "./outsiders.css?inline";

addStyles(css);

const maxLookups = 5;
const maxPeople = 100;
const maxNamed = 5;

async function outsidersOf(chat: Chat, m: Message): Promise<User[]> {
  const names = [...new Set(mentionedNames(m.body))];
  if (names.length === 0) return [];
  const mentioned = m.mentions ?? [];
  const teams = (await groups.loaded()).filter((g) => names.includes(g.name));
  if (reachOf(chat, names) > mentionLimit(chat, m.room)) return []; // the message may lack members too
  const reached = !m.mention_count ? await Promise.all(teams.map(loadGroup)) : []; // with a count, `mentioned` is incomplete
  const ids = new Set([...reached.flatMap((g) => g.members), ...mentioned]);
  const known = ids.size > 0 ? (await api.request<PersonList>("GET", `/people?ids=${[...ids].slice(0, maxPeople).join()}`)).items : [];
  const others = names.filter((name) => !known.some((p) => p.user.username === name) && !teams.some((g) => g.name === name)).slice(0, maxLookups);
  const found = await Promise.all(others.map(async (name) => (await api.searchUsers(name, 1)).items.filter((u) => u.username === name)));
  return [...known.filter((p) => !p.inactive).map((p) => p.user), ...found.flat()].filter((u) => !mentioned.includes(u.id));
}

export function Outsiders({ sent: m }: { sent: Message }) {
  const chat = useChat();
  const people = useSignal<User[]>([]);
  useEffect(() => void outsidersOf(chat, m).then((found) => (people.value = found), () => undefined), []);
  if (people.value.length === 0) return null;
  const names = people.value.slice(0, maxNamed).map((u) => isolated(shownName(u)));
  if (people.value.length > maxNamed) names.push(words.andMore(people.value.length - maxNamed));
  const close = (): void => {
    document.activeElement?.closest(".composer")?.querySelector("textarea")?.focus();
    people.value = [];
  };
  const add = (): void => {
    addPeople(chat, m.room, people.value).catch((e: unknown) => chat.report(errorText(e)));
    close();
  };
  return (
    <div class="outsiders" data-testid="outsiders">
      <p>{words.notNotified(names.join(", "))}</p>
      {can(m.room, "add_members") && <button type="button" onClick={add}>{words.addThem}</button>}
      <IconButton name="close" label={words.dismissHint} onClick={close} />
    </div>
  );
}
