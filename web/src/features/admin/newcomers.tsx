// The screen that ends a raid. Nothing above or among its rows changes its height by itself: see newcomer-review.ts.

import type { Newcomer, NewcomerList, NewcomerStatus } from "@klatch/client";
import { useComputed, useSignal } from "@preact/signals";
import { useEffect, useId, useMemo } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/lazy-words.ts";
import { locale } from "../../i18n/words.ts";
import { useChat } from "../../state/context.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { mayOnServer } from "../../state/rights.ts";
import { shownName } from "../../state/user-names.ts";
import { pastTime } from "../../text/brief-time.ts";
import { clockTime } from "../../text/time.ts";
import { toast } from "../../ui/toast.tsx";
import { durationText } from "../moderation/duration.ts";
import { attempt, change, edit, get } from "./actions.tsx";
import { day, duration, number } from "./format.ts";
import { Button, Heading } from "./list.tsx";
import { askPurge, askTrust, firstPostText, type Decision } from "./newcomer-decisions.tsx";
import { mostPerRequest, NewcomerReview, periods, type Period } from "./newcomer-review.ts";
import { poll } from "./poll.ts";

const interval = 5000;
const reactionTime = 700;

const readPage = (after: string) => get<NewcomerList>("/admin/newcomers", { limit: String(mostPerRequest), after });

export function Newcomers() {
  const { store } = useChat();
  const review = useMemo(() => new NewcomerReview(readPage, () => store.now()), []);
  const busy = useSignal(false);
  const error = useSignal("");
  /** Keeps taps from the list while its rows may move. */
  const whileBusy = (work: () => Promise<void>): void => {
    busy.value = true;
    work()
      .then(() => (error.value = ""), (e: unknown) => (review.snapshot.peek() ? toast(errorText(e)) : (error.value = sentence(errorText(e)))))
      .finally(() => (busy.value = false));
  };
  const refresh = (): void => whileBusy(() => review.refresh());
  const decide = (question: (decision: Decision) => void): void =>
    whileBusy(async () => {
      const chosen = await review.current();
      if (chosen.length > 0) return question({ chosen, current: () => review.current(), done: refresh });
      toast(words.newcomers.handled);
      await review.refresh();
    });
  useEffect(() => {
    refresh();
    return poll(interval, () => review.poll().catch(() => undefined), false); // the next one tries again
  }, []);

  const text = words.newcomers;
  const snapshot = review.snapshot.value;
  if (!snapshot) {
    return (
      <>
        <Heading title={words.sections.newcomers} />
        <p class="admin-empty" role="status" aria-busy={!error.value}>
          {error.value || common.loading}
          {error.value && <Button label={common.tryAgain} run={refresh} />}
        </p>
      </>
    );
  }
  return (
    <>
      <Heading title={words.sections.newcomers} text={snapshot.wait > 0 ? text.intro(waitText(snapshot.wait)) : text.noWait} />
      <Pause review={review} />
      <div class="newcomers-tools">
        <Refresh review={review} run={() => busy.peek() || refresh()} />
        {mayOnServer("administer") && <Button label={text.changeWait} run={() => askWait(snapshot.wait, refresh)} />}
      </div>
      <div class="newcomers" aria-busy={busy.value}>
        {periods.map((period) => <Group key={period} review={review} period={period} members={snapshot.byPeriod[period]} />)}
        {snapshot.all.length === 0 && <p class="admin-list admin-empty">{text.none}</p>}
        {snapshot.hasMore && <p class="admin-more"><Button label={words.showMore} run={() => whileBusy(() => review.showMore())} /></p>}
      </div>
      <BannedNetworks review={review} />
      {snapshot.all.length > 0 && <Decisions review={review} decide={(ask) => busy.peek() || decide(ask)} />}
    </>
  );
}

/** Formats a wait in the largest unit that divides it, so that 36 hours do not read as a day. */
const waitText = (seconds: number): string => (seconds % day === 0 ? duration(seconds) : durationText(seconds));

function askWait(now: number, done: () => void): void {
  const waits = [...new Set([3600, 6 * 3600, day, 3 * day, 7 * day, now])].filter(Boolean).sort((a, b) => a - b);
  edit({
    title: words.newcomers.changeWait,
    fields: [{ name: "wait_s", label: words.newcomers.wait, hint: words.newcomers.waitHint, value: String(now), options: [["0", words.off], ...waits.map((s) => [String(s), waitText(s)] as const)] }],
    then: (v) => change("PUT", "/admin/newcomers/wait", { wait_s: Number(v["wait_s"]) }).then(done),
  });
}

interface Part {
  review: NewcomerReview;
}

function Pause({ review }: Part) {
  const { store } = useChat();
  const text = words.newcomers;
  const ticks = useSignal(0);
  const until = review.status.value?.paused_until;
  useEffect(() => (until ? poll(1000, async () => void ticks.value++) : undefined), [until]);
  void ticks.value;
  const left = until ? Date.parse(until) - store.now() : 0;
  const paused = left > 0;
  const pausedAt = useMemo(() => performance.now(), [paused]);
  const toggle = async (): Promise<void> => {
    if (paused && performance.now() - pausedAt < reactionTime) return; // a second tap, or one that was aimed at "Pause"
    review.setStatus(await change<NewcomerStatus>(paused ? "DELETE" : "PUT", "/admin/newcomers/pause"));
  };
  const minutes = Math.min(60, Math.max(1, Math.ceil(left / 60_000))); // the clocks may differ a little
  // Both states take their place, so that another moderator's pause does not move the list.
  return (
    <div class={paused ? "newcomers-pause paused" : "newcomers-pause"} data-testid="pause">
      <p class="stacked">
        <span class={paused ? "unused" : ""}>{text.pauseText}</span>
        <span class={paused ? "" : "unused"}>{text.pausedUntil(clockTime(until ?? new Date().toISOString()), minutesText(paused ? minutes : 60))}</span>
      </p>
      <button type="button" class="stacked" aria-label={paused ? text.endPause : text.pause} onClick={() => attempt(toggle)}>
        <span class={paused ? "unused" : ""}>{text.pause}</span>
        <span class={paused ? "" : "unused"}>{text.endPause}</span>
      </button>
    </div>
  );
}

const minutesText = (minutes: number): string => minutes.toLocaleString(locale, { style: "unit", unit: "minute", unitDisplay: "long" });

function Refresh({ review, run }: Part & { run: () => unknown }) {
  const news = review.news.value;
  return (
    <button type="button" class={news > 0 ? "primary" : ""} data-testid="refresh" onClick={run}>
      {news > 0 ? words.newcomers.showNews(number(news)) : words.newcomers.refresh}
    </button>
  );
}

function Group({ review, period, members }: Part & { period: Period; members: Newcomer[] }) {
  const id = useId();
  if (members.length === 0) return null;
  return (
    <section class="admin-list" aria-labelledby={id} data-testid={`newcomers-${period}`}>
      <label class="newcomers-all">
        <SelectAll review={review} members={members} />
        <strong id={id}>{words.newcomers.periods[period]}</strong>
        <span>{words.newcomers.selectAll(number(members.length))}</span>
      </label>
      <ul>{members.map((n) => <NewcomerRow key={n.user.id} review={review} newcomer={n} />)}</ul>
    </section>
  );
}

function SelectAll({ review, members }: Part & { members: Newcomer[] }) {
  const selected = review.selected.value;
  const count = members.filter((n) => selected.has(n.user.id)).length;
  const all = count === members.length;
  return <input type="checkbox" checked={all} indeterminate={count > 0 && !all} onChange={() => review.select(members, !all)} />;
}

function NewcomerRow({ review, newcomer: n }: Part & { newcomer: Newcomer }) {
  const { user, first_post: post } = n;
  const selected = useComputed(() => review.selected.value.has(user.id)).value;
  const details = [`@${user.username}`, words.newcomers.joined(pastTime(n.joined_at)), post && `#${post.room_title ?? post.room_name}`];
  return (
    <li data-testid="row">
      <label class="admin-row">
        <input type="checkbox" checked={selected} onChange={() => review.select([n], !selected)} />
        <span class="about">
          <strong><bdi>{shownName(user)}</bdi></strong> {n.banned && <span class="tag bad">{words.newcomers.alreadyBanned}</span>}
          <span class="details">{details.map((d, i) => d && <span key={i}><bdi>{d}</bdi></span>)}</span>
          <span class={post?.body ? "first-post" : "first-post soft"} dir="auto">{firstPostText(n)}</span>
        </span>
      </label>
    </li>
  );
}

function BannedNetworks({ review }: Part) {
  const count = review.status.value?.banned_networks ?? 0;
  if (count === 0) return null;
  const lift = async (): Promise<void> => review.setStatus(await change<NewcomerStatus>("DELETE", "/admin/newcomers/network-bans"));
  return (
    <p class="newcomers-tools" data-testid="banned-networks">
      {words.newcomers.bannedNetworks(number(count))}
      <Button label={words.newcomers.unbanNetworks} run={lift} />
    </p>
  );
}

function Decisions({ review, decide }: Part & { decide: (ask: (decision: Decision) => void) => unknown }) {
  const count = review.selected.value.size;
  return (
    <div class="newcomers-decisions">
      <span role="status" data-testid="selected">{words.newcomers.selected(number(count))}</span>
      <button type="button" disabled={count === 0} onClick={() => decide(askTrust)}>{words.newcomers.trust}</button>
      <button type="button" class="danger" disabled={count === 0} onClick={() => decide(askPurge)}>{words.newcomers.purge}</button>
    </div>
  );
}
