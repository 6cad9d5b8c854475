// The names of the rows and values in the table of permissions. A newer node may know more of both.

import { words } from "../../i18n/admin/words.ts";

type Texts = Readonly<Record<string, string>>;

export function permissionLabel(permission: string): string {
  const labels: Texts = { ...words.selfService, ...words.policy.rows, create_rooms: words.whoCreatesRooms, notify_many: words.whoMentionsEveryone };
  return labels[permission] ?? permission;
}

export function rankLabel(rank: string): string {
  const labels: Texts = { ...words.policy.ranks, guest: words.everyone, newcomer: words.allButGuests, local: words.localMembers, admin: words.administrators, nobody: words.nobody };
  return labels[rank] ?? rank;
}
