import type { AuditPage, User } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { shownName } from "../../state/user-names.ts";
import { briefTime } from "../../text/brief-time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { get } from "./actions.tsx";
import { detailsOf } from "./audit-details.ts";
import { objectsOf } from "./audit-objects.ts";
import { Tile } from "./glyph.tsx";
import { Heading, List, type Row } from "./list.tsx";
import { roomLabel } from "./room-names.ts";

type Entry = AuditPage["items"][number] & { known: User[] };

async function load(_: string, after: string) {
  const { items, users, next } = await get<AuditPage>("/admin/audit", { after });
  return { items: items.map((e) => ({ ...e, known: users })), next };
}

export function Audit() {
  const chat = useChat();
  return (
    <>
      <Heading title={words.sections.audit} text={words.auditText} />
      <List load={load} row={(e) => row(chat, e)} empty={words.noAudit} />
    </>
  );
}

function row(chat: Chat, e: Entry): Row {
  const by = e.known.find((u) => u.id === e.by);
  const labels: Readonly<Record<string, string>> = words.actions;
  const objects = objectsOf(e, e.known, roomLabel(chat, e.room, e.room_name));
  return {
    key: e.id,
    sign: by ? <Avatar id={by.id} name={shownName(by)} picture={by.avatar} /> : <Tile name="node" />,
    title: labels[e.action] ?? e.action, // a newer node may know more actions
    tags: [...objects.map((name): [string] => [name]), e.incomplete && [words.audit.incomplete, "bad"]],
    details: [by ? shownName(by) : e.by ? words.deleted : e.action.startsWith("provider_") ? words.identityProvider : words.commandLine, briefTime(e.at), ...detailsOf(e), e.incomplete && words.audit.incompleteText],
  };
}
