// Names what an entry of the audit log is about: people, a room, and a thing such as a group or a message.

import type { AuditEntry, User } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import { briefTime } from "../../text/brief-time.ts";
import { isolated } from "../../text/isolate.ts";
import { namingFields } from "./audit-details.ts";

/** Returns the names of an entry's objects. `room` is what the page calls its room, or empty. */
export function objectsOf(entry: AuditEntry, users: readonly User[], room: string): string[] {
  const ids = new Set([entry.user, ...(entry.users ?? [])]);
  const people = users.filter((u) => ids.has(u.id)).map(userText);
  return [...thingOf(entry), ...people, roomText(entry, room)].filter(Boolean);
}

function userText(user: User): string {
  return user.username.startsWith("deleted-") && !user.display_name ? words.deleted : `@${user.username}`;
}

function roomText({ room_kind: kind, room_deleted: deleted }: AuditEntry, name: string): string {
  if (deleted) return name ? words.audit.deleted(isolated(name)) : words.audit.deletedRoom;
  if (kind === "direct") return words.directMessage;
  return kind === "private" && !name ? words.audit.privateRoom : name;
}

const id = /^[0-7][\dA-HJKMNP-TV-Z]{25}$/;

function thingOf({ action, object = "", details = {} }: AuditEntry): string[] {
  const names = namingFields(action).map((field) => String(details[field] ?? "")).filter(Boolean);
  if (names.length > 0 || !object) return names;
  if (!id.test(object)) return [action.endsWith("_emoji") ? `:${object}:` : object];
  // The page shows ids nowhere. These say when their object was created.
  if (/_(message|poll|link_preview|reactions|report)$/.test(action)) return [words.audit.message(timeOf(object))];
  if (/^(add|revoke)_invite$|^revoke_(session|grant)$/.test(action)) return [words.audit.created(timeOf(object))];
  return [];
}

/** Formats the millisecond in the first ten characters of a ULID. */
function timeOf(ulid: string): string {
  let ms = 0;
  for (const digit of ulid.slice(0, 10)) ms = ms * 32 + "0123456789ABCDEFGHJKMNPQRSTVWXYZ".indexOf(digit);
  return briefTime(new Date(ms).toISOString());
}
