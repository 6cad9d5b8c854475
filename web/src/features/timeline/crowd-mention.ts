import type { Message } from "@klatch/client";
import { myGroups } from "../../state/groups.ts";

/** History lists only a few people of a large group's mention, so the user's present groups decide whether a row stands out. */
export function namesMyGroup(m: Message): boolean {
  const names: string[] | null = m.mention_count ? m.body.toLowerCase().match(/\B@[\w.-]*[a-z\d]/g) : null;
  return names !== null && myGroups.value.some((g) => names.includes(`@${g.name}`));
}
