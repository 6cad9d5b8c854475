// Connects notifications to the page. It loads after the first room shows.
//
// A message that notifies is owed to the user until they have seen it. The server pushes it after a few seconds, or after
// some minutes if a page that is being used has said `postpone`. Such a page shows an alert, unless it shows the message.
// Every page keeps the same times, and shows the notification itself if no push has: see unseen.ts.

import { hasCode, type Message } from "@klatch/client";
import { ActivityLoader, doublingDelay, timelineKey } from "@klatch/client/core";
import { effect, untracked } from "@preact/signals";
import type { NotificationData } from "../../offline/build.ts";
import { remembered } from "../../offline/local-storage.ts";
import { isWatched, mayBeWatched, onWatched } from "../../state/attention.ts";
import type { Chat } from "../../state/chat.ts";
import { owedAsks } from "../../state/asks.ts";
import { notifying, notifyingText } from "../../state/preferences.ts";
import { route } from "../../state/route.ts";
import { announced, callFeature } from "../calls/slot.ts";
import { addAnnouncer, announce, retract, retractAll } from "./announcer.ts";
import { offer } from "./offer-slot.ts";
import { isOnScreen } from "./on-screen.ts";
import { postponer } from "./postpone.ts";
import { isPushComing } from "./push-state.ts";
import { notifies } from "./rule.ts";
import { closeWhere, showForPush, shownMessages, showOnce } from "./shown.ts";
import { chime, isSoundOn } from "./sound.ts";
import { isEnabled, isSubscribed, updateSubscription } from "./subscription.ts";
import { bodyOf, hiddenBodyOf, loadText, titleOf } from "./text.ts";
import { follows, isReplyRead } from "./threads.ts";
import { throttle } from "./throttle.ts";
import { followTravel } from "./time-zone.ts";
import { conversationOf, dataOf, Unseen } from "./unseen.ts";

const closeInterval = 500;
const callFrameDelay = 5000; // another node reports a call after its line
const firstRetry = 10_000;
const longestRetry = 3_600_000; // some browsers have no push service at all

const failed = (what: string) => (e: unknown) => console.info(`${what} failed:`, e);

/** Offers notifications, unless the user has ever decided about them in this browser. */
function showOffer(chat: Chat): void {
  const isDue = (): boolean => chat.phase.peek() === "in" && !offer.peek() && remembered("notify") === null && remembered("notify-offer") === null;
  if (isDue()) import("./offer.tsx").then((m) => isDue() && m.showOffer(), failed("The offer of notifications"));
}

/** Reports whether the open room or thread shows a message. */
function isOpen(m: Message): boolean {
  const at = route.peek();
  return at.kind === "room" && at.room === m.room && (!m.thread_only || at.thread === m.reply_to);
}

/** Reports whether somebody is likely to notice a message on this page. */
const isAttended = (m: Message): boolean => isWatched() || (mayBeWatched() && isOpen(m));

export class Notifier {
  private readonly activity: ActivityLoader;
  private readonly postpone: (m: Message) => void;
  private readonly unseen = new Unseen((messages) => this.notifyOf(messages).catch(failed("A notification")), (m) => isPushComing(this.chat, m));
  /** The messages for which the rule is being asked. A deletion removes them. */
  private readonly undecided = new Set<string>();
  /** Streamed messages whose start was read, and which have ended while the user was away. */
  private readonly unseenEnds = new Set<string>();
  private showsAlerts = false;
  private retry: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly chat: Chat) {
    this.activity = chat.client.core.part(ActivityLoader);
    this.postpone = postponer(chat);
    addAnnouncer();
    followTravel(chat);
    this.followSubscription();
    this.followReading();
    effect(() => {
      const me = chat.store.me.value;
      if (!me || !remembered(`rooms.${me.id}`)) return;
      const isLoaded = chat.roomPreferences.account.loaded.value && chat.store.connection.value === "online";
      import("./adoption.ts").then((m) => (isLoaded ? m.adopt(chat) : m.preview(chat))).catch(failed("Adopting earlier preferences"));
    });
    effect(() => void navigator.setAppBadge?.(chat.roomPreferences.personal.value).catch(() => undefined)); // 0 clears it
    effect(() => {
      if (chat.phase.value !== "in" || notifying.value === "on") offer.value = null;
      else if (chat.store.rooms.joined.value.some((r) => r.mentions > 0 || (r.direct && r.unread > 0))) showOffer(chat);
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
    if (m.stream && !isWatched() && this.isDone(dataOf(m))) this.unseenEnds.add(m.id);
    if (!mayBeWatched() && !isEnabled() && !isSoundOn()) return;
    if (!chat.store.rooms.peek(m.room)) await chat.client.core.rooms.load(m.room); // somebody has just made it
    this.undecided.add(m.id);
    const isNews = await this.notifies(m);
    if (!this.undecided.delete(m.id) || !isNews) return;
    if (isAttended(m)) {
      this.postpone(m);
      this.unseen.postpone(m);
    }
    if (!this.isDone(dataOf(m))) this.unseen.add(m, isSubscribed());
    const isInUse = isWatched();
    if (isInUse) showOffer(chat); // in the open room, the message is never unread
    else chime();
    // A screen reader keeps most keys for itself, so its user may seem to be idle.
    if (!mayBeWatched() || (await isOnScreen(m.id))) return;
    if (isInUse) chime();
    const [{ showAlerts, spokenText }] = await Promise.all([import("./alerts.tsx"), loadText(chat, m)]);
    const unseen = this.unseen.messages.peek().find(({ id }) => id === m.id); // it may be edited, deleted or read by now
    if (unseen) announce(m.id, spokenText(chat, unseen));
    if (!isInUse) return;
    if (!this.showsAlerts) showAlerts(chat, this.unseen);
    this.showsAlerts = true;
    this.unseen.alert(m);
  }

  private notifies(m: Message): Promise<boolean> {
    return notifies(this.chat, m, (root) => follows(this.activity, root));
  }

  /** Shows the browser's notification for the unseen messages of a conversation. The first of them is due. */
  private async notifyOf(messages: readonly Message[]): Promise<void> {
    const { chat } = this;
    const ids = messages.map(({ id }) => id);
    if (!isEnabled() || !(await this.notifies(messages.at(-1)!))) return; // the user may have paused or muted meanwhile
    await loadText(chat, messages.at(-1)!);
    const left = this.unseen.messages.peek().filter((m) => ids.includes(m.id) && !this.isDone(dataOf(m)));
    const m = left.at(-1);
    if (!m || left[0]!.id !== ids[0]) return;
    const options = { body: notifyingText.peek() === "on" ? bodyOf(chat, m) : hiddenBodyOf(chat, m), data: dataOf(m) };
    if (isSubscribed()) await showForPush(ids, titleOf(chat, m), { ...options, tag: conversationOf(m) });
    else await showOnce(ids, titleOf(chat, m), { ...options, tag: m.id });
  }

  /** A new connection may belong to a new sign-in, which has no subscription yet. */
  private followSubscription(): void {
    const { chat } = this;
    let failures = 0;
    const update = (): void => {
      updateSubscription(chat).then(
        () => (failures = 0),
        (e: unknown) => {
          failed("The push subscription")(e);
          clearTimeout(this.retry);
          this.retry = setTimeout(update, doublingDelay(failures++, firstRetry, longestRetry));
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
  private isDone({ room, message, thread, threadOnly, reminder }: NotificationData): boolean {
    const { phase, store } = this.chat;
    const r = store.rooms.peek(room);
    if (phase.peek() === "out") return true;
    if (reminder && owedAsks.peek().some(({ id }) => id === message)) return false;
    if (announced.get(room)?.ring && announced.get(room)?.id === message) return false;
    if (!r?.role) return store.connection.peek() === "online";
    if (this.unseenEnds.has(message) && r.last_read <= message) return false;
    if (this.chat.reading.peek()?.hasSeen(timelineKey(room, threadOnly ? thread : ""), message)) return true;
    return (!threadOnly && r.last_read >= message) || (thread !== undefined && isReplyRead(this.activity, room, thread, message));
  }

  /** Closes notifications that are done, or whose message is deleted. */
  private followReading(): void {
    const { chat } = this;
    const closeIf = (isDone: (data: NotificationData) => boolean): void => {
      this.unseen.removeWhere((m) => isDone(dataOf(m)));
      closeWhere(isDone).catch(failed("Closing notifications"));
    };
    const closeGone = (isGone: (data: NotificationData) => boolean): void => (isEnabled() ? closeIf(isGone) : this.unseen.removeWhere((m) => isGone(dataOf(m))));
    const close = throttle(closeInterval, () => closeIf((data) => this.isDone(data)));
    effect(() => {
      void [chat.phase.value, chat.store.connection.value, chat.store.rooms.joined.value, this.activity.entries.value, owedAsks.value];
      untracked(close);
    });
    chat.blocked.subscribe((blocked) => this.unseen.removeWhere((m) => blocked.has(m.user)));
    chat.client.on("seen_changed", close);
    onWatched(() => {
      if (isWatched()) this.unseenEnds.clear();
      close();
    });
    chat.client.on("message_deleted", ({ id }) => {
      this.undecided.delete(id);
      retract(id);
      closeGone(({ message }) => message === id);
    });
    chat.client.on("message_edited", ({ id, body }) => {
      retract(id);
      this.unseen.edit(id, body);
    });
    effect(() => {
      void [chat.phase.value, chat.store.myId, chat.blocked.value];
      retractAll();
    });
    chat.client.on("messages_expired", (n) => closeGone(({ room, message }) => room === n.room && message < n.before));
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
    const named = [...(await shownMessages()), ...this.unseen.messages.peek().map(dataOf)];
    for (const [id, room] of new Map(named.map((data) => [data.message, data.room]))) {
      const m = await this.chat.client.api.message(room, id).catch((e: unknown) => (hasCode(e, "not_found") ? null : Promise.reject(e)));
      if (m && !m.deleted) continue;
      this.unseen.removeWhere((other) => other.id === id);
      await closeWhere(({ message }) => message === id); // a newer push may have replaced it meanwhile
    }
  }
}
