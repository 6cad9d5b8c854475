// Connects notifications to the page. It loads after the first room shows.
//
// A browser has one source of notifications: the server while it has a push subscription, and else its open pages.
// The server waits a few seconds before it pushes, and drops the notification if the user has read the message or
// has been active since. So a page that is being used says `active` when a message arrives that would notify.

import { hasCode, type Message } from "@klatch/client";
import { ActivityLoader, timelineKey } from "@klatch/client/core";
import { effect, untracked } from "@preact/signals";
import { words } from "../../i18n/lazy-words.ts";
import { loadShortcodes, mayHaveShortcode } from "../../markdown/shortcodes.tsx";
import { summary } from "../../markdown/summary.ts";
import type { NotificationData } from "../../offline/build.ts";
import { isWatched, onWatched } from "../../state/attention.ts";
import type { Chat } from "../../state/chat.ts";
import { notifying, notifyingText } from "../../state/preferences.ts";
import { messageHref, route } from "../../state/route.ts";
import { isolated } from "../../text/isolate.ts";
import { announced, callFeature } from "../calls/slot.ts";
import { eventText } from "../timeline/event-text.tsx";
import { adopt, preview } from "./adoption.ts";
import { offer } from "./offer-slot.ts";
import { showOffer } from "./offer.tsx";
import { isMention, notifies } from "./rule.ts";
import { closeWhere, show, shownMessages } from "./shown.ts";
import { chime, isSoundOn } from "./sound.ts";
import { isEnabled, isPushed, updateSubscription } from "./subscription.ts";
import { follows, isReplyRead } from "./threads.ts";
import { throttle } from "./throttle.ts";

const activeInterval = 2000;
const closeInterval = 500;
const callFrameDelay = 5000; // another node reports a call after its line
const firstRetry = 10_000;
const longestRetry = 3_600_000; // some browsers have no push service at all

const failed = (what: string) => (e: unknown) => console.info(`${what} failed:`, e);

/** Reports whether the open room or thread shows a message. */
function isOpen(m: Message): boolean {
  const at = route.peek();
  return at.kind === "room" && at.room === m.room && (!m.thread_only || at.thread === m.reply_to);
}

export class Notifier {
  private readonly activity: ActivityLoader;
  /** A delayed call checks again: it would also silence what has arrived since the user left. */
  private readonly sayActive = throttle(activeInterval, () => isWatched() && this.chat.client.sendActive());
  /** Streamed messages whose start was read, and which have ended while the user was away. */
  private readonly unseenEnds = new Set<string>();
  private retry: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly chat: Chat) {
    this.activity = chat.client.core.part(ActivityLoader);
    this.followSubscription();
    this.followReading();
    effect(() => void (chat.store.me.value && preview(chat)));
    effect(() => {
      if (chat.roomPreferences.account.loaded.value && chat.store.connection.value === "online") void untracked(() => adopt(chat));
    });
    effect(() => void navigator.setAppBadge?.(chat.roomPreferences.personal.value).catch(() => undefined)); // 0 clears it
    effect(() => {
      if (chat.phase.value !== "in" || notifying.value === "on") offer.value = null;
      else if (chat.store.rooms.joined.value.some((r) => r.mentions > 0 || (r.direct && r.unread > 0))) showOffer();
    });
  }

  /** Handles a message that has its whole text. */
  arrived(m: Message): void {
    if (!this.rings(m)) this.notify(m).catch(failed("A notification"));
  }

  /** Reports whether a call's frames notify in place of its line. Long-polling has none, nor has a call that ended during an outage. */
  private rings(m: Message): boolean {
    const { store } = this.chat;
    return m.event === "call" && callFeature.peek() === "calls" && store.watching && (announced.has(m.room) || store.now() - Date.parse(m.at) < callFrameDelay);
  }

  private async notify(m: Message): Promise<void> {
    const { chat } = this;
    const { store } = chat;
    const data = { room: m.room, message: m.id, thread: m.reply_to, threadOnly: m.thread_only === true, href: messageHref(m) };
    const isLocal = (): boolean => isEnabled() && !isPushed();
    if (m.stream && !isWatched() && this.isDone(data)) this.unseenEnds.add(m.id);
    if (!isWatched() && !isLocal() && !isSoundOn()) return;
    if (!store.rooms.peek(m.room)) await chat.client.core.rooms.load(m.room); // somebody has just made it
    if (!(await notifies(chat, m, (root) => follows(this.activity, root)))) return;
    if (!isWatched() || !isOpen(m)) chime();
    if (isWatched()) {
      showOffer(); // in the open room, the message is never unread
      return store.gate.isForCrowd({ ...m, type: "message" }) ? store.gate.queue(this.sayActive) : this.sayActive();
    }
    await chat.lookup.user(m.user); // of a room that was not opened yet, its people are not known
    if (isLocal() && mayHaveShortcode(m.body)) await loadShortcodes();
    const r = store.rooms.peek(m.room);
    if (!r || !isLocal() || this.isDone(data)) return;
    const who = store.people.users.peek(m.user) ? isolated(chat.names.titleOf(m.user)) : words.name;
    const hidden = r.direct ? words.newDirect : isMention(store.myId, m) ? words.newMention : words.newMessage;
    // The title is that of a push: see internal/features/push/payload.go.
    await show(r.direct ? who : `${who} · ${r.title || `#${r.name}`}`, {
      body: notifyingText.peek() !== "on" ? hidden : m.event ? eventText(chat, [m]) : chat.withNames(summary(m), m),
      tag: m.id, // several tabs show one notification
      data,
    });
  }

  /** A new connection may belong to a new sign-in, which has no subscription yet. */
  private followSubscription(): void {
    const { chat } = this;
    let delay = firstRetry;
    const update = (): void => {
      updateSubscription(chat).then(
        () => (delay = firstRetry),
        (e: unknown) => {
          failed("The push subscription")(e);
          clearTimeout(this.retry);
          this.retry = setTimeout(update, delay);
          delay = Math.min(2 * delay, longestRetry);
        },
      );
    };
    effect(() => {
      void [notifying.value, notifyingText.value];
      if (chat.phase.value === "in" || chat.phase.value === "out") untracked(update);
    });
    chat.client.on("ready", update);
    let enabled = isEnabled();
    onWatched(() => {
      if (enabled !== (enabled = isEnabled())) update(); // the user was in the browser's settings
    });
  }

  /** Reports whether a notification's message is read, on any device, or no longer the user's to read. */
  private isDone({ room, message, thread, threadOnly }: NotificationData): boolean {
    const { phase, store } = this.chat;
    const r = store.rooms.peek(room);
    if (phase.peek() === "out") return true;
    if (announced.get(room)?.ring && announced.get(room)?.id === message) return false;
    if (!r?.role) return store.connection.peek() === "online";
    if (this.unseenEnds.has(message) && r.last_read <= message) return false;
    if (this.chat.reading.peek()?.hasSeen(timelineKey(room, threadOnly ? thread : ""), message)) return true;
    return (!threadOnly && r.last_read >= message) || (thread !== undefined && isReplyRead(this.activity, thread, message));
  }

  /** Closes notifications that are done, or whose message is deleted. */
  private followReading(): void {
    const { chat } = this;
    const closeIf = (isDone: (data: NotificationData) => boolean): void => void closeWhere(isDone).catch(failed("Closing notifications"));
    const close = throttle(closeInterval, () => closeIf((data) => this.isDone(data)));
    effect(() => {
      void [chat.phase.value, chat.store.connection.value, chat.store.rooms.joined.value, this.activity.entries.value];
      close();
    });
    onWatched(() => {
      if (isWatched()) this.unseenEnds.clear();
      close();
    });
    chat.client.on("message_deleted", ({ id }) => isEnabled() && closeIf(({ message }) => message === id));
    chat.client.on("messages_expired", (n) => isEnabled() && closeIf(({ room, message }) => room === n.room && message < n.before));
    chat.client.on("user_changed", () => closeIf(() => true));

    // Deletions are missed before this part loads, and when a connection cannot resume.
    let missed = true;
    const check = (): void => {
      if (!missed) return;
      missed = false;
      this.closeDeleted().catch((e: unknown) => {
        missed = true;
        failed("Closing notifications")(e);
      });
    };
    if (chat.store.connection.peek() === "online") check();
    chat.client.on("ready", ({ resumed }) => {
      missed ||= !resumed;
      check();
    });
  }

  /** Looks up the message of each notification, and closes those that are gone. */
  private async closeDeleted(): Promise<void> {
    for (const { room, message: id } of await shownMessages()) {
      const m = await this.chat.client.api.message(room, id).catch((e: unknown) => (hasCode(e, "not_found") ? null : Promise.reject(e)));
      if (!m || m.deleted) await closeWhere(({ message }) => message === id); // a newer push may have replaced it meanwhile
    }
  }
}
