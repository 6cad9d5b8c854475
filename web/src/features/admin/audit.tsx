import type { AuditPage, User } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { shownName } from "../../state/user-names.ts";
import { briefTime } from "../../text/brief-time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { get } from "./actions.tsx";
import { detailsOf, objectOf } from "./audit-details.ts";
import { Tile } from "./glyph.tsx";
import { Heading, List, type Row } from "./list.tsx";
import { roomLabel } from "./room-names.ts";

type Entry = AuditPage["items"][number] & { users: User[] };

async function load(_: string, after: string) {
  const { items, users, next } = await get<AuditPage>("/admin/audit", { after });
  return { items: items.map((e) => ({ ...e, users })), next };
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
  const [by, user] = [e.by, e.user].map((id) => e.users.find((u) => u.id === id));
  const labels: Readonly<Record<string, string>> = words.actions;
  const targets = [user && (user.username.startsWith("deleted-") && !user.display_name ? words.deleted : `@${user.username}`), roomLabel(chat, e.room, e.room_name), objectOf(e)];
  return {
    key: e.id,
    sign: by ? <Avatar id={by.id} name={shownName(by)} picture={by.avatar} /> : <Tile name="node" />,
    title: labels[e.action] ?? e.action, // a newer node may know more actions
    tags: targets.map((t) => t && [t]),
    details: [by ? shownName(by) : e.by ? words.deleted : e.action.startsWith("provider_") ? words.identityProvider : words.commandLine, briefTime(e.at), ...detailsOf(e)],
  };
}
