// What the server last said about the user's activity, and how events and the user's own reading change it.

import type { Activity, ActivityEntry, Counts, Message, Notice, Room, ServerMessageEdited, ServerMessagesExpired, ThreadState } from "../protocol/types.ts";
import { askOf } from "./asks.ts";
import { deleted, edited, editOf, withData } from "./early-updates.ts";
import { ownCounts } from "./rooms.ts";

/** The newest entries, up to `next`, and the counts of all rooms. */
export type ActivityList = Readonly<Pick<Activity, "items" | "next" | "rooms">>;

export const noActivity: ActivityList = { items: [], next: null, rooms: [] };

/** The user's markers on this device. The server may not have them yet. */
export interface LocalMarkers {
  /** Undefined if the user is not in the room, or the list leaves it out. */
  room(id: string): string | undefined;
  thread(root: string): string;
  /** Whether a message is unread because its room was marked so. */
  marked?: (room: string, id: string) => boolean;
  /** Whether a mention that its room shows was marked as seen. */
  seen?: (room: string, id: string) => boolean;
  /** Whether all that is unread in a thread is on screen, and about to be read. The root "" stands for the room. */
  anticipated?: (room: string, root: string) => boolean;
}

export interface ActivityView {
  entries: ActivityEntry[];
  /** By root. */
  threads: Map<string, ThreadState>;
  /** By room: the unread replies that only their threads show. */
  counts: Map<string, Counts>;
}

/** Identifies an entry. A thread keeps its key when it gets another reply. */
export const activityKey = (e: ActivityEntry): string => `${e.kind} ${(e.root ?? e.message).id}`;

export const mentions = (m: Pick<Message, "user" | "mentions" | "everyone">, me: string): boolean => m.user !== me && Boolean(m.everyone || m.mentions?.includes(me));

/** Returns a list as it looks with the local markers. A thread that is read only in part keeps the server's counts. */
export function viewOf(list: ActivityList, markers: LocalMarkers): ActivityView {
  const entries = list.items.flatMap((e) => {
    const { room, id, reply_to: root, thread_only: threadOnly } = e.message;
    const marker = markers.room(room);
    if (marker === undefined) return [];
    if (!root && markers.marked?.(room, id)) return e.unread ? e : { ...e, unread: true };
    const read = (root && id <= markers.thread(root)) || (e.kind === "mention" && !threadOnly && (id <= marker || markers.seen?.(room, id)));
    if (!e.unread || read) return e.unread ? asRead(e) : e;
    return isAnticipated(list, e, markers) ? asAnticipated(e) : e;
  });
  const threads = new Map(entries.flatMap((e) => (e.root && e.state ? [[e.root.id, e.state]] : [])));
  for (const { reply_to: root } of mentionsElsewhere(entries)) {
    const n = (threads.get(root!)?.unread ?? 0) + 1;
    threads.set(root!, { following: false, unread: n, mentions: n });
  }
  const [before, after] = [listedCounts(list.items), listedCounts(entries)];
  const counts = new Map(list.rooms.map((r) => {
    const left = (field: keyof Counts): number => Math.max(0, r[field] - (before.get(r.room)?.[field] ?? 0) + (after.get(r.room)?.[field] ?? 0));
    return [r.room, { unread: left("unread"), mentions: left("mentions") }];
  }));
  return { entries, threads, counts };
}

/** Reports whether all that is unread of an entry is on screen: in its thread, or in its room. */
function isAnticipated(list: ActivityList, { kind, message: m }: ActivityEntry, { anticipated }: LocalMarkers): boolean {
  if (m.reply_to && anticipated?.(m.room, m.reply_to)) return true;
  if (m.thread_only || !anticipated?.(m.room, "")) return false;
  return kind === "mention" || !list.rooms.some((r) => r.room === m.room && r.unread > 0);
}

/** Like `asRead`, but the thread's marker stays. */
function asAnticipated(e: ActivityEntry): ActivityEntry {
  return { ...e, unread: false, ...(e.state && { state: { ...e.state, unread: 0, mentions: 0 } }) };
}

const readEntries = new WeakMap<ActivityEntry, ActivityEntry>();

/** Returns the same object for the same entry. */
function asRead(e: ActivityEntry): ActivityEntry {
  if (!readEntries.has(e)) readEntries.set(e, { ...e, unread: false, ...(e.state && { state: { ...e.state, unread: 0, mentions: 0, last_read: e.message.id } }) });
  return readEntries.get(e)!;
}

/** Returns the unread replies that mention the user in threads without an entry of their own. */
function mentionsElsewhere(entries: readonly ActivityEntry[]): Message[] {
  const listed = new Set(entries.map((e) => e.root?.id));
  return entries.filter((e) => e.unread && e.message.reply_to && !listed.has(e.message.reply_to)).map((e) => e.message);
}

/** Sums the unread replies that some entries account for, by room. */
function listedCounts(entries: readonly ActivityEntry[]): Map<string, Counts> {
  const sums = new Map<string, Counts>();
  const add = (room: string, c: Counts): void => {
    const { unread = 0, mentions = 0 } = sums.get(room) ?? {};
    sums.set(room, { unread: unread + c.unread, mentions: mentions + c.mentions });
  };
  for (const e of entries) if (e.state) add(e.message.room, e.state);
  for (const m of mentionsElsewhere(entries)) if (m.thread_only) add(m.room, { unread: 1, mentions: 1 });
  return sums;
}

/** Reports whether a room's badge counts replies or mentions whose entries are on later pages. */
export function lacksUnread(list: ActivityList, joined: readonly Room[]): boolean {
  const listed = listedCounts(list.items);
  const mentionsIn = (r: Room): number => list.items.filter(({ kind, message: m }) => kind === "mention" && m.room === r.id && !m.thread_only && m.id > r.last_read).length;
  const lacksMention = (r: Room): boolean => r.mentions > 0 && !covers(list, r.last_read) && ownCounts(r).mentions > mentionsIn(r);
  return list.rooms.some((r) => r.unread > (listed.get(r.room)?.unread ?? 0)) || joined.some(lacksMention);
}

/** Returns the entries after an event, as far as the event says enough. It returns the same array if nothing changes. */
export function itemsAfter(list: ActivityList, n: Notice, me: string): ActivityEntry[] {
  const { items } = list;
  if (n.type === "message" && !n.reply_to && !n.deleted && mentions(n, me) && covers(list, n.id) && !holds(list, n.id)) {
    const message: Message & { type?: string; author?: unknown } = { ...n };
    delete message.type;
    delete message.author;
    return [{ kind: "mention" as const, message, unread: true }, ...items].sort((a, b) => Number(a.message.id < b.message.id) - Number(a.message.id > b.message.id));
  }
  if (n.type === "messages_expired" && holdsExpired(list, n)) {
    return items.filter((e) => !isExpired(e.message, n)).map((e) => (e.root && isExpired(e.root, n) ? { ...e, root: deleted(e.root) } : e));
  }
  if ((n.type !== "message_edited" && n.type !== "message_data") || !holds(list, n.id)) return items;
  const change = (m: Message): Message => (m.id !== n.id ? m : n.type === "message_data" ? withData(m, n.data) : edited(m, editOf(n)));
  return items.map((e) => (e.message.id === n.id || e.root?.id === n.id ? { ...e, message: change(e.message), ...(e.root && { root: change(e.root) }) } : e));
}

/** Returns the entries without the text of a deleted message, until the server tells what takes its place. */
export function withoutText(list: ActivityList, id: string): ActivityEntry[] {
  if (!holds(list, id)) return list.items;
  const change = (m: Message): Message => (m.id === id ? deleted(m) : m);
  return list.items.filter((e) => e.root ?? e.message.id !== id).map((e) => (e.root ? { ...e, message: change(e.message), root: change(e.root) } : e));
}

/**
 * Reports whether only the server can tell the list after an event. `previous` is the event before it.
 * Every member of a room receives its events, so this must be false for those whom an event does not concern.
 */
export function isOutdatedBy(list: ActivityList, n: Notice, previous: Notice | undefined, me: string): boolean {
  const threadOf = (root: string): ThreadState | undefined => list.items.find((e) => e.root?.id === root)?.state;
  switch (n.type) {
    case "ready":
    case "reset":
    case "room_created":
    case "activity_changed":
      return true;
    case "room_deleted":
      return list.items.some((e) => e.message.room === n.room);
    case "member_joined":
    case "member_left":
      return n.user === me;
    case "thread_changed":
      return n.last_read === undefined || n.last_read > (threadOf(n.id)?.last_read ?? "");
    case "message":
      return n.reply_to !== undefined && (n.user === me || mentions(n, me));
    case "message_edited":
      return changesMention(list, n, me);
    case "message_deleted":
      return holds(list, n.id) || (!covers(list, n.id) && (n.user === me || hasUnlisted(list, n.room))); // an own reply marks its thread as read
    case "messages_expired":
      return holdsExpired(list, n) || (list.next !== null && hasUnlisted(list, n.room));
    case "thread_updated": // without the user's own last reply, earlier mentions are unread again
      return threadOf(n.id) !== undefined || (previous?.type === "message_deleted" && list.items.some((e) => e.message.reply_to === n.id));
    default:
      return false;
  }
}

function changesMention(list: ActivityList, n: ServerMessageEdited, me: string): boolean {
  const before = list.items.find((e) => e.kind === "mention" && e.message.id === n.id)?.message;
  if (!before) return n.user !== me && (mentions(n, me) || (!covers(list, n.id) && hasUnlisted(list, n.room)));
  if (askOf(before)) return true; // it may wait for an answer again
  return !mentions(n, me) || Boolean(before.mentions?.includes(me)) !== Boolean(n.mentions?.includes(me));
}

/** Reports whether a room's unread replies include some that the entries do not explain. Only then can an older message change its counts. */
function hasUnlisted(list: ActivityList, room: string): boolean {
  const entries = list.items.filter((e) => e.message.room === room);
  const unread = list.rooms.find((r) => r.room === room)?.unread ?? 0;
  const mentionsIn = (root: Message): number => entries.filter((e) => e.kind === "mention" && e.unread && e.message.reply_to === root.id).length;
  // A thread's count includes replies that its room shows too, so a greater sum may hide unlisted ones.
  return (unread > 0 && unread !== listedCounts(entries).get(room)?.unread) || entries.some((e) => e.root && e.state && e.state.mentions > mentionsIn(e.root));
}

export const entryOf = (list: ActivityList, root: string | undefined): ActivityEntry | undefined => list.items.find((e) => e.root && e.root.id === root);

export const holds = ({ items }: ActivityList, id: string): boolean => items.some((e) => e.message.id === id || e.root?.id === id);

const isExpired = (m: Message, n: ServerMessagesExpired): boolean => m.room === n.room && m.id < n.before;

const holdsExpired = ({ items }: ActivityList, n: ServerMessagesExpired): boolean => items.some((e) => isExpired(e.message, n) || (e.root && !e.root.deleted && isExpired(e.root, n)));

/** Reports whether the list would have a message if it mentioned the user. */
const covers = ({ items, next }: ActivityList, id: string): boolean => next === null || id > (items.at(-1)?.message.id ?? "");
