// Lists unread direct rooms, the messages that mention the user, and the threads that they follow.

import { activityKey, type ActivityEntry, type Message, type Room } from "@klatch/client";
import type { ActivityLoader } from "@klatch/client/core";
import { useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { withCustomEmoji } from "../../markdown/shortcodes.tsx";
import { summary } from "../../markdown/summary.ts";
import { owedAsks } from "../../state/asks.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { partnerIn } from "../../state/direct-rooms.ts";
import { errorText } from "../../state/error-text.ts";
import { useDetail } from "../../state/use-detail.ts";
import { usePlace } from "../../state/use-place.ts";
import { shownUnread } from "../../state/room-text.ts";
import { home, messageHref, openThread, roomHref, route, threadHref } from "../../state/route.ts";
import { isolated } from "../../text/isolate.ts";
import { pastTime } from "../../text/brief-time.ts";
import { fullTime } from "../../text/time.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { Icon } from "../../ui/icon.tsx";
import { lazy } from "../../ui/lazy.tsx";
import { useScrollPlace } from "../../ui/scroll-place.ts";
import { UserTag } from "../../ui/user-tag.tsx";
import { eventText } from "../timeline/event-text.tsx";
import { filter, filtered, Filters } from "./filters.tsx";
import { markActivityRead } from "./read-all.ts";

const OwedList = lazy(async () => (await import("../asks/owed-list.tsx")).OwedList);

const loadAhead = 600; // pixels before the end
const keepPages = 60_000; // after the view is left
const searchAhead = 200; // entries that a filter loads without finding one, before it asks
const maxDirectTexts = 20; // each is a request

let forgetting: ReturnType<typeof setTimeout> | undefined;

export function Activity() {
  const chat = useChat();
  const activity = chat.activity.value;
  const direct = chat.roomPreferences.unreadDirect.value;
  const title = useRef<HTMLHeadingElement>(null);
  const readAll = (): void => {
    void markActivityRead(chat, activity!);
    title.current?.focus(); // the button disappears
  };
  const leftFilter = usePlace("filter", () => filter.peek());
  useLayoutEffect(() => void (leftFilter && (filter.value = leftFilter)), [route.value]);
  useScrollPlace("activity", ".activity", ".entries");
  useLayoutEffect(() => void (document.activeElement?.closest(".activity") ?? title.current?.focus()), []);
  useLayoutEffect(() => {
    clearTimeout(forgetting);
    const forget = (): void => {
      chat.activity.peek()?.shrink();
      filter.value = "all";
    };
    return () => void (forgetting = setTimeout(forget, keepPages));
  }, []);
  const hasEntries = activity?.loaded.value && activity.entries.value.length + direct.length + owedAsks.value.length > 0;
  return (
    <main class="room activity" data-testid="activity">
      <header class="room-head">
        <a class="icon-button back" href={home} aria-label={words.back} title={words.back}>
          <Icon name="back" />
        </a>
        <div class="titles">
          <h1 ref={title} tabIndex={-1}>
            {words.activity}
          </h1>
        </div>
        {activity && filter.value === "all" && activity.unread.value + direct.length > 0 && (
          <button type="button" onClick={readAll}>
            {words.markAllRead}
          </button>
        )}
      </header>
      {hasEntries && <Filters />}
      {hasEntries ? <List key={filter.value} activity={activity} /> : <Empty activity={activity} />}
    </main>
  );
}

function Empty({ activity }: { activity: ActivityLoader | null }) {
  const offline = useChat().store.connection.value === "waiting";
  const error = activity?.error.value;
  return (
    <div class="empty" role="status">
      {activity?.loaded.value ? (
        <>
          <h2>{words.noActivity}</h2>
          <p>{words.noActivityText}</p>
        </>
      ) : (
        <p>{offline ? words.unreachable : error ? errorText(error) : words.loading}</p>
      )}
    </div>
  );
}

function List({ activity }: { activity: ActivityLoader }) {
  const chat = useChat();
  const view = useRef<HTMLDivElement>(null);
  const error = activity.error.value;
  const entries = activity.entries.value;
  const shown = filtered(entries);
  const direct = filter.value === "all" ? [...chat.roomPreferences.unreadDirect.value].sort(newestFirst) : [];
  // The server has one list for all filters. So a filter loads pages until it has enough, and is empty only after the last.
  const askedAt = useSignal(entries.length);
  const pauses = activity.hasMore.value && entries.length - Math.max(askedAt.value, entries.indexOf(shown.at(-1)!)) >= searchAhead;
  const lookFurther = (): void => {
    askedAt.value = entries.length;
    view.current!.focus({ preventScroll: true }); // the button disappears
  };
  const look = (): void => {
    const v = view.current;
    if (!v) return; // a scroll event may follow its removal
    if (!pauses && !activity.error.peek() && v.scrollHeight - v.scrollTop - v.clientHeight < loadAhead) void activity.more();
  };
  useEffect(look, [entries, error, pauses]); // a page may be too short to scroll
  const open = (e: ActivityEntry, click: MouseEvent): void => {
    const { room, reply_to: root } = e.message;
    if (!root || !opensHere(click)) return;
    click.preventDefault(); // after the link, closing the thread would lead to its room
    openThread(room, root, replyOf(e));
  };
  return (
    <div ref={view} class="entries" tabIndex={-1} onScroll={look} onKeyDown={moveByKeys}>
      {owedAsks.value.length > 0 && <OwedList />}
      <ul>
        {direct.map((r, i) => (
          <DirectEntry key={r.id} chat={chat} room={r} withText={i < maxDirectTexts} />
        ))}
        {shown.map((e) => (
          <Entry key={activityKey(e)} chat={chat} entry={e} open={open} />
        ))}
      </ul>
      <p class="hint" role="status">
        {error ? errorText(error) : activity.loadingMore.value ? words.loading : !activity.hasMore.value && shown.length + direct.length + owedAsks.value.length === 0 && words.activityFilters.none}
      </p>
      {pauses && (
        <button type="button" onClick={lookFurther}>
          {words.activityFilters.older}
        </button>
      )}
    </div>
  );
}

const newestFirst = (a: Room, b: Room): number => ((a.last?.id ?? "") < (b.last?.id ?? "") ? 1 : -1);

const opensHere = (click: MouseEvent): boolean => !(click.ctrlKey || click.metaKey || click.shiftKey || click.altKey);

/** Returns the reply at which an entry opens its thread, or "" for the first unread one. */
const replyOf = (e: ActivityEntry): string => (e.kind === "mention" ? e.message.id : "");

function Entry({ chat, entry: e, open }: { chat: Chat; entry: ActivityEntry; open: (e: ActivityEntry, click: MouseEvent) => void }) {
  const { store, names } = chat;
  const { message: m, state } = e;
  const missing = e.root && !e.root.user && !e.root.system && !e.root.deleted && e.root.id;
  useLayoutEffect(() => void (missing && chat.lookup.quote(m.room, missing)), [missing, store.connection.value]);
  const root = missing ? (store.quoted(m.room, missing) ?? { ...e.root!, body: "…" }) : e.root;
  const room = store.rooms.get(m.room);
  const named = e.kind === "mention" || (m.user !== store.myId && (m.everyone || m.mentions?.includes(store.myId)));
  const count = shownUnread(state?.unread ?? 1);
  return (
    <li>
      <a href={m.reply_to ? threadHref(m.room, m.reply_to, replyOf(e)) : messageHref(m)} class={e.unread ? "unread" : ""} onClick={(click) => open(e, click)} data-key={activityKey(e)} data-testid="activity-entry">
        <Avatar id={m.user} name={names.nameOf(m.user)} picture={store.people.users.get(m.user)?.avatar} />
        <div>
          <div class="meta">
            <strong>
              <bdi>{m.system ? words.systemMessage : names.nameOf(m.user)}</bdi>
            </strong>
            {!m.system && <UserTag user={store.people.users.get(m.user)} />}
            {names.handleOf(m.user) && <bdi class="handle">{names.handleOf(m.user)}</bdi>}
            <span class="place">
              <Icon name={room?.direct ? "users" : room?.private ? "lock" : "hash"} />
              <bdi>{(room && chat.titleOf(room)) || words.direct}</bdi>
            </span>
            <time dateTime={m.at} title={fullTime(m.at)}>
              {pastTime(m.at)}
            </time>
          </div>
          <p class="reason" hidden={m.event === "call"}>
            <Icon name={named ? "at" : "reply"} />
            {root ? withCustomEmoji(words.inThread(isolated(textOf(chat, root)))) : m.reply_to ? words.mentionInThread : words.mentionInRoom}
          </p>
          <p class="text" dir="auto" data-testid="activity-text">
            {withCustomEmoji(textOf(chat, m))}
          </p>
        </div>
        {e.unread && (
          <span class="badge named" role="img" aria-label={words.unread(count, e.kind === "mention" ? m.event !== "call" : state!.mentions > 0)}>
            {count}
          </span>
        )}
      </a>
    </li>
  );
}

function DirectEntry({ chat, room: r, withText }: { chat: Chat; room: Room; withText: boolean }) {
  const [other = r.id] = chat.store.others(r.id);
  const title = chat.titleOf(r) || words.direct;
  const { timeline } = chat.roomPreferences.countsOf(r);
  const count = shownUnread(timeline);
  const newest = useDetail<Message>({ room: r.id, id: (withText && r.last?.id) || "" }, "").result.value;
  const text = newest && newest.user !== chat.store.myId && !newest.system && !newest.deleted && textOf(chat, newest);
  return (
    <li>
      <a href={roomHref(r.id)} class="unread" data-key={r.id} data-testid="activity-direct">
        <Avatar id={other} name={other === r.id ? title : chat.names.nameOf(other)} picture={chat.store.people.users.get(other)?.avatar} />
        <div>
          <div class="meta">
            <strong>
              <bdi>{title}</bdi>
            </strong>
            <UserTag user={partnerIn(chat.store, r)} />
            <span class="place">{words.direct}</span>
            {r.last && (
              <time dateTime={r.last.at} title={fullTime(r.last.at)}>
                {pastTime(r.last.at)}
              </time>
            )}
          </div>
          <p class="text" dir="auto">
            {withCustomEmoji(text || words.newMessages(timeline))}
          </p>
        </div>
        <span class="badge named" role="img" aria-label={words.unread(count, false)}>
          {count}
        </span>
      </a>
    </li>
  );
}

const longestText = 300; // characters; more is clipped anyway, and a screen reader would read it all

function textOf(chat: Chat, m: Message): string {
  if (m.deleted) return words.deletedMessage;
  if (m.event) return eventText(chat, [m]);
  return chat.hides(m) ? words.blockedMessage : [...chat.withNames(summary(m), m)].slice(0, longestText).join("");
}

function moveByKeys(e: KeyboardEvent): void {
  const links = [...(e.currentTarget as HTMLElement).querySelectorAll("a")];
  const at = links.indexOf(e.target as HTMLAnchorElement);
  const to = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: links.length - 1 }[e.key];
  if (to === undefined || at < 0 || e.altKey) return;
  e.preventDefault();
  links[to]?.focus();
}

/** Leads to the room's thread with the newest unread reply, unless that thread is open. */
export function UnreadThreads({ room }: { room: string }) {
  const { activity } = useChat();
  const open = route.value.kind === "room" ? route.value.thread : "";
  const replies = (activity.value?.entries.value ?? []).filter((e) => e.unread && e.message.room === room && e.message.reply_to && e.message.reply_to !== open);
  const threads = new Set(replies.map((e) => e.message.reply_to)).size;
  if (threads === 0) return null;
  const root = replies[0]!.message.reply_to!;
  const show = (click: MouseEvent): void => {
    if (!opensHere(click)) return;
    click.preventDefault();
    openThread(room, root);
  };
  return (
    <a class="unread-threads" href={threadHref(room, root)} onClick={show} data-testid="unread-threads">
      <Icon name="reply" />
      {words.unreadThreads(threads)}
    </a>
  );
}
