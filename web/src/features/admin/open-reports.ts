// The reports that the user may handle. The server alerts of a new one, but not of every one, nor of its end, so the page also polls.

import type { ReportList } from "@klatch/client";
import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { remember, remembered } from "../../offline/local-storage.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { isGuest, isStaff, knownRights } from "../../state/rights.ts";
import { isAlert } from "../moderation/alert-data.ts";
import { poll } from "./poll.ts";

const interval = 30_000;
const renewAfter = 86_400_000;

const none = { user: "", items: [] as ReportList["items"], askedAt: 0 };

/** The open reports as of the server's time `askedAt`, and for whom: another user may sign in. */
const open = signal(none);

export const knownReports = (chat: Chat): typeof none => ((isStaff() || moderates(chat)) && open.value.user === chat.store.myId ? open.value : none);

export async function loadReports(chat: Chat): Promise<ReportList> {
  const user = chat.store.myId;
  const askedAt = chat.store.now();
  const list = await api.request<ReportList>("GET", "/reports");
  open.value = { user, items: list.items, askedAt };
  return list;
}

export const moderates = (chat: Chat): boolean => !isGuest() && chat.store.rooms.joined.value.some((r) => !r.direct && r.role !== "member");

let preloaded = ""; // for this user, until the first poll

/** Reads the reports with a start's other reads, before the rights are known. */
export function preloadReports(chat: Chat): void {
  const role = chat.store.me.peek()?.role;
  if (role !== "admin" && role !== "moderator" && !moderates(chat)) return;
  preloaded = chat.store.myId;
  const outdate = (): void => {
    preloaded = "";
    stop();
  };
  const stop = chat.client.on("message", (m) => void (m.system && outdate()));
  loadReports(chat).catch(outdate);
}

/** Returns the number of open reports, and a text that changes with them. They load again at once when `watch` changes. */
export function useOpenReports(chat: Chat, watch?: unknown): { count: number; ids: string } {
  // The server decides which reports a user sees. Roles only spare plain members the requests.
  const polls = isStaff() || moderates(chat);
  useEffect(() => {
    if (!polls) return undefined;
    const known = preloaded === chat.store.myId && watch === undefined;
    preloaded = "";
    return poll(interval, () => loadReports(chat).then(ignore, ignore), !known);
  }, [polls, watch]);
  useEffect(() => (polls ? chat.client.on("message", (m) => void (isAlert(m) && loadReports(chat).catch(ignore))) : undefined), [polls]);
  const rooms = chat.store.rooms.joined.value.filter((r) => !r.direct && r.role !== "member").map((r) => r.id);
  const ready = chat.store.connection.value === "online" && "" in knownRights.value;
  useEffect(() => void (polls && ready && subscribe(chat, rooms).catch(ignore)), [ready, isStaff(), rooms.join()]);
  const { items } = knownReports(chat);
  return { count: items.length, ids: items.map((r) => r.message.id + r.reports.length).join() };
}

/** Asks for alerts of the reports in some rooms. The staff gets those of all rooms. The server keeps them, so a browser asks once a day. */
async function subscribe(chat: Chat, moderated: string[]): Promise<void> {
  const user = chat.store.myId;
  const rooms = isStaff() ? [""] : [...moderated].sort();
  const wanted = [user, rooms].join();
  const [known, at] = remembered("alerts")?.split(" ") ?? [];
  if (known === wanted && Date.now() - Number(at) < renewAfter) return;
  while (rooms.length > 0) await api.request("PUT", "/me/alerts", { rooms: rooms.splice(0, 100).filter(Boolean) });
  if (user === chat.store.myId) remember("alerts", `${wanted} ${Date.now()}`);
}

const ignore = (): void => undefined;
