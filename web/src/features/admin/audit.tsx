import type { AuditPage, User } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import { shownName } from "../../state/user-names.ts";
import { briefTime } from "../../text/time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { get } from "./actions.tsx";
import { duration } from "./format.ts";
import { Tile } from "./glyph.tsx";
import { Heading, List, type Row } from "./list.tsx";

type Entry = AuditPage["items"][number] & { users: User[] };

async function load(_: string, after: string) {
  const { items, users, next } = await get<AuditPage>("/admin/audit", { after });
  return { items: items.map((e) => ({ ...e, users })), next };
}

export function Audit() {
  return (
    <>
      <Heading title={words.sections.audit} text={words.auditText} />
      <List load={load} row={row} empty={words.noAudit} />
    </>
  );
}

function row(e: Entry): Row {
  const [by, user] = [e.by, e.user].map((id) => e.users.find((u) => u.id === id));
  const labels: Readonly<Record<string, string>> = words.actions;
  const targets = [user && (user.username.startsWith("deleted-") && !user.display_name ? words.deleted : `@${user.username}`), e.room_name && `#${e.room_name}`].filter(Boolean) as string[];
  return {
    key: e.id,
    sign: by ? <Avatar id={by.id} name={shownName(by)} picture={by.avatar} /> : <Tile name="node" />,
    title: labels[e.action] ?? e.action, // a newer node may know more actions
    tags: (targets.length > 0 ? targets : [e.object ?? ""]).map((t) => t !== "" && [t]),
    details: [by ? shownName(by) : e.by ? words.deleted : words.commandLine, briefTime(e.at), ...detailsOf(e)],
  };
}

/** Lists the request's fields by their names in the API. The log has no value for some, and says only that they changed. */
function detailsOf({ action, details = {} }: Entry): string[] {
  return Object.entries(details).map(([field, value]) => {
    const name = field.replace(/_s$/, "").replaceAll("_", " ");
    if (value === "") return action.startsWith("change_") ? name : "";
    return `${name}: ${field.endsWith("_s") ? duration(Number(value)) : String(value)}`;
  });
}
