// Shows an @name that no mentioned user has: a group, a former username, or plain text.

import type { FormerNameList, Message } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { mentionedNames } from "../../markdown/display-names.ts";
import { api } from "../../state/api.ts";
import { useChat } from "../../state/context.ts";
import { useGroup } from "../../state/group-people.ts";
import { groups } from "../../state/groups.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";
import { addStyles } from "../../ui/styles.ts";
import css from "./groups.css?inline";

addStyles(css);

/** The names of one message share a request. An edit makes a new Message. */
const requests = new WeakMap<Message, Promise<FormerNameList>>();

function formerNames(m: Message): Promise<FormerNameList> {
  if (!requests.has(m)) requests.set(m, api.request("GET", `/rooms/${m.room}/messages/${m.id}/former-names`));
  return requests.get(m)!;
}

export function OtherMention({ m, name, text }: { m: Message; name: string; text: string }) {
  const chat = useChat();
  const { store } = chat;
  const former = useSignal<FormerNameList["items"]>([]);
  const owner = former.value.find((n) => n.name === name)?.user ?? "";
  const names = mentionedNames(m.body);
  const ids = m.mentions ?? [];
  const unexplained = ids.some((id) => !names.includes(store.people.users.get(id)?.username ?? name));
  const wanted = unexplained && store.connection.value === "online";
  useEffect(() => {
    const load = async (): Promise<void> => {
      if ((await groups.loaded()).some((g) => g.name === name)) return;
      former.value = (await formerNames(m)).items;
    };
    if (wanted) load().catch(() => requests.delete(m));
  }, [wanted, m.id, m.body]);
  const group = import.meta.env.WIDGET ? undefined : groups.value.find((g) => g.name === name);
  // If the body also names everybody whom it mentions, only the group's people say whether it has reached any.
  const people = useGroup(!unexplained && ids.every((id) => store.people.users.get(id)) ? group : undefined);
  const user = ids.includes(owner) ? store.people.users.get(owner) : undefined;
  if (user) return <bdi class="mention" data-user={user.id} title={import.meta.env.WIDGET ? undefined : `@${user.username}`}>{chat.names.mentionOf(user)}</bdi>;
  if (import.meta.env.WIDGET) return <>{text}</>;
  if (!group || !(unexplained || people?.members.some((id) => ids.includes(id)))) return <>{text}</>;
  const show = (anchor: Element): void => openLazyDialog(() => import("./group-members.tsx"), ({ GroupMembers }) => <GroupMembers group={group} anchor={anchor} />);
  return <button type="button" class="mention" dir="ltr" aria-haspopup="dialog" onClick={(e) => show(e.currentTarget)}>{text}</button>;
}
