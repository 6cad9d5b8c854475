// Leads users out of the administration area when it has nothing for them.

import type { Rights } from "@klatch/client";
import { useEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { isStaff, knownRights, mayOnServer } from "../../state/rights.ts";
import { home } from "../../state/route.ts";
import { toast } from "../../ui/toast.tsx";
import { moderates } from "./open-reports.ts";

/** Loads the rights outside of rooms again, and reports whether the server responded. */
export async function recheckRights(): Promise<boolean> {
  const now = await api.request<Rights>("GET", "/me/rights").catch(() => null);
  if (now) knownRights.value = { ...knownRights.peek(), "": now };
  return now !== null;
}

/** Returns 2 for an administrator, 1 for a moderator of the server, and otherwise 0. */
const staffRank = (): number => Number(isStaff()) + Number(mayOnServer("administer"));

/** Returns whether the user may see a part of the area. Others are told why, and return to the chat. */
export function useAccess(chat: Chat): boolean {
  const rank = staffRank();
  const allowed = rank > 0 || moderates(chat);
  const online = chat.store.connection.value === "online";
  const highest = useRef(0);
  useEffect(() => {
    highest.current = Math.max(highest.current, rank);
    if (!online || (allowed && rank === highest.current && !knownRights.peek()[""]?.factor_missing)) return;
    let current = true;
    // The known rights may be a stored copy from before a promotion.
    void recheckRights().then((checked) => {
      if (!current || !checked || staffRank() > rank) return;
      toast(knownRights.peek()[""]?.factor_missing ? common.factors.missing : [words.adminsOnly, words.demotedModerator, words.demoted][highest.current]!);
      highest.current = rank;
      if (!allowed) location.replace(home);
    });
    return () => void (current = false);
  }, [rank, allowed, online]);
  return allowed;
}
