// The reports that the user may handle. The server sends no notice of a new one, so the page polls.

import type { ReportList } from "@klatch/client";
import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { mayOnServer } from "../../state/rights.ts";
import { poll } from "./poll.ts";

const interval = 30_000;

/** How many reports are open, and for whom: another user may sign in. */
const open = signal({ user: "", count: 0, ids: "" });

export async function loadReports(chat: Chat): Promise<ReportList> {
  const user = chat.store.myId;
  const list = await api.request<ReportList>("GET", "/reports");
  open.value = { user, count: list.items.length, ids: list.items.map((r) => r.message.id + r.reports.length).join() };
  return list;
}

export const moderates = (chat: Chat): boolean => chat.store.rooms.joined.value.some((r) => !r.direct && r.role !== "member");

/** Returns the number of open reports, and a text that changes with them. They load again at once when `watch` changes. */
export function useOpenReports(chat: Chat, watch?: unknown): { count: number; ids: string } {
  // The server decides which reports a user sees. Roles only spare plain members the requests.
  const polls = mayOnServer("administer") || moderates(chat);
  useEffect(() => (polls ? poll(interval, () => loadReports(chat).then(ignore, ignore)) : undefined), [polls, watch]);
  return polls && open.value.user === chat.store.myId ? open.value : { count: 0, ids: "" };
}

const ignore = (): void => undefined;
