// Puts the details of an audit entry, which are the fields of a request, into the reader's language.

import type { AuditEntry } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/dialog-words.ts";
import { isolated } from "../../text/isolate.ts";
import { briefTime } from "../../text/brief-time.ts";
import { keepText } from "../retention/form.tsx";
import { duration, number } from "./format.ts";
import { permissionLabel, rankLabel } from "./permission-labels.ts";

type Entry = Pick<AuditEntry, "action" | "details">;
type Texts = Readonly<Record<string, string>>;

/** Ids and steps of a dialog, which mean nothing to the reader. */
const hidden = ["confirm", "cursor", "dry_run", "key", "person", "sub", "subject", "nonce"];
const freeTexts = ["case", "category", "claim", "color", "emoji", "from", "items", "mail_domains", "name", "network", "reason", "title", "to", "username", "former_username"];

/** Returns the fields that name an entry's object. They show beside its title. */
export function namingFields(action: string): string[] {
  return action.endsWith("_group") ? ["group", "name"] : ["host", "label", "note"];
}

const labels = (): Texts => ({
  ...words.fields,
  ...words.audit.fields,
  admin: words.administrator,
  announcement: words.announcements,
  thread_replies: common.threadReplies,
  archived: words.archived,
  bot: common.bot,
  case: words.holds.case,
  color: words.color,
  contact: words.contact,
  create_rooms: words.whoCreatesRooms,
  default: words.default,
  disabled: words.disabled,
  display_name: common.displayName,
  earlier: words.withEarlier,
  everything: words.transcript.everything,
  emoji: common.reactionToRemove,
  expires_in_s: words.expiresAfter,
  claim: words.groupClaim,
  former_username: words.formerUsername,
  guest_rooms: words.guests,
  invite: words.invitation,
  keep: words.someKept,
  keep_s: common.keepMessages,
  mention_everyone: words.whoMentionsEveryone,
  name: words.name,
  network: words.network,
  password: common.password,
  paused: words.paused,
  private: common.private,
  public: words.publicInvitation,
  required_of: words.whoNeedsFactor,
  role: words.role,
  rooms: words.sections.rooms,
  send: common.emailTitle,
  shorten: words.shortenBan,
  slow_mode_s: words.slowMode,
  topic: common.topic,
  url: words.url,
  read_only: common.grants.onlyReads,
  username: common.username,
  uses: words.uses,
  direct: words.directMessage,
  since: words.audit.fields.from,
});

/** Returns a text for each field. The log has no value for some, and says only that they changed. */
export function detailsOf({ action, details = {} }: Entry): string[] {
  if (action === "set_permission") return [`${permissionLabel(String(details["permission"]))}: ${rankLabel(String(details["least_rank"]))}`];
  const changes = action.startsWith("change_") || action === "set_room_rules" || action.endsWith("_retention");
  const hasDefaults = /^(add|create|issue|ban|link)_/.test(action);
  const known: Texts = action === "change_self_service" ? words.selfService : labels();
  return Object.entries(details).flatMap(([field, raw]) => {
    const label = known[field] ?? field.replaceAll("_", " "); // a newer node may know more fields
    const value = String(raw);
    if (hidden.includes(field) || namingFields(action).includes(field)) return [];
    if (field === "cause") return (words.suspensionCauses as Texts)[value] ?? value;
    if (value === "") return changes ? label : [];
    if (freeTexts.includes(field)) return `${label}: ${isolated(value)}`;
    if (hasDefaults && (value === "false" || value === "0")) return [];
    return hasDefaults && value === "true" ? label : `${label}: ${valueOf(field, value)}`;
  });
}

function valueOf(field: string, value: string): string {
  if (field === "keep_s") return /^\d+$/.test(value) ? keepText(Number(value)) : words.default;
  if (field === "restriction") return (words.audit.restrictions as Texts)[value] ?? value;
  if (field.endsWith("_s")) return value === "0" ? words.off : duration(Number(value));
  if (/^\d{4}-\d\d-\d\dT/.test(value)) return briefTime(value);
  if (/^\d+(\.\d+)?$/.test(value)) return number(Number(value));
  const names: Texts = { ...common.roles, true: words.yes, false: words.no, user: words.member, guest: common.guest, admin: words.administrator, nobody: words.nobody, members: words.allButGuests, local: words.localMembers, everyone: words.everyone, admins: words.administrators, moderators: words.moderators };
  return names[value] ?? value;
}
