// What a message shows of its ask: the buttons for those who owe an answer, and the outcome for everybody.

import { askOf, type Ask, type AskOptions, type Message, type Poll } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import type { Detail } from "../../state/message-details.ts";
import { can, mayOnServer } from "../../state/rights.ts";
import { useDetail } from "../../state/use-detail.ts";
import { shownName } from "../../state/user-names.ts";
import { pastTime } from "../../text/brief-time.ts";
import { isolated } from "../../text/isolate.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";
import { addStyles } from "../../ui/styles.ts";
import css from "./asks.css?inline";

addStyles(css);

const agree = 0;
const decline = 1;
const maxNamed = 3;
/** The totals of a new ask arrive within this time in a room that is open. */
const totalsWithin = 3000;

export function AskCards({ message }: { message: Message }) {
  const options = askOf(message);
  return (
    <>
      <AlertState message={message} />
      {options && <AskCard message={message} options={options} />}
    </>
  );
}

/** The newest state of the alert whose thread a message begins. */
function AlertState({ message: m }: { message: Message }) {
  const isBot = useChat().store.people.users.get(m.user)?.bot;
  const state = (m.data as { klatch?: { alert?: Record<string, unknown> } }).klatch?.alert;
  const { resolved, text, at } = state ?? {};
  if (!isBot || typeof text !== "string" || typeof at !== "string" || Number.isNaN(Date.parse(at))) return null;
  return (
    <p class="alert-state" data-resolved={resolved === true || undefined} data-testid="alert-state">
      <strong>{resolved ? words.asks.resolved : words.asks.latest}</strong> <time dateTime={at}>{pastTime(at)}</time> <bdi>{text}</bdi>
    </p>
  );
}

function AskCard({ message: m, options }: { message: Message; options: AskOptions }) {
  const chat = useChat();
  const detail = useDetail<Poll>(m, "/poll");
  const poll = detail.result.value;
  const busy = useSignal(false);
  const status = useRef<HTMLParagraphElement>(null);
  useMissingParts(chat, detail);
  if (poll === null) return null;

  const ask = poll?.ask;
  const approves = options.kind === "approve";
  const isReady = Boolean(poll?.version) && !detail.edited && !busy.value;
  const answer = async (chosen: number[]): Promise<void> => {
    if (!isReady) return;
    busy.value = true;
    status.current?.focus(); // the button disappears
    await sendAnswer(chat, detail, { options: chosen, version: poll!.version }, approves);
    busy.value = false;
  };
  const button = (label: string, chosen: number[], style?: string) => (
    <button type="button" class={style} aria-disabled={!isReady} onClick={() => void answer(chosen)}>
      {label}
    </button>
  );
  const mayWithdraw = ask?.outcome === "pending" && poll?.options.some((o) => o.me);
  const isAsker = m.user === chat.store.myId || can(m.room, "delete_others") || (m.system === true && mayOnServer("administer"));
  const showAnswers = (): void =>
    openLazyDialog(
      () => import("./answers-dialog.tsx"),
      ({ AnswersDialog }) => <AnswersDialog message={m} isAsker={isAsker} />,
    );
  const title = approves ? words.asks.approvalRequested : words.asks.acknowledgementRequested;
  return (
    <div class="ask" role="group" aria-label={title} data-outcome={ask?.outcome} data-testid="ask">
      <p ref={status} tabIndex={-1}>
        {options.urgent && <b class="ask-urgent">{words.urgent}</b>}{" "}
        <strong>{poll && ask && ask.outcome !== "pending" ? outcomeText(poll, ask) : title}</strong>
        {ask && ask.void > 0 && <span>{words.asks.voided(ask.void)}</span>}
      </p>
      <div>
        {poll?.owed && button(approves ? words.asks.approve : words.asks.acknowledge, [agree], "primary")}
        {poll?.owed && approves && button(words.asks.decline, [decline])}
        {mayWithdraw && button(words.asks.withdraw, [])}
        {poll && ask && (
          <button type="button" class="ask-count" onClick={showAnswers}>
            {words.asks.answered(poll.voters, ask.asked)}
          </button>
        )}
      </div>
    </div>
  );
}

/** Requests what the totals of a large room do not bring: the names behind an outcome, or anything if the room is not open. */
function useMissingParts(chat: Chat, detail: Detail<Poll>): void {
  const poll = detail.result.value;
  const lacksTotals = Boolean(poll && !poll.version && detail.of.id);
  const lacksNames = Boolean(poll?.ask && poll.closed && poll.options.some((o) => o.votes > 0 && o.votes <= maxNamed && o.users.length < o.votes));
  useEffect(() => {
    if (lacksNames) chat.store.gate.run(() => detail.load(), detail);
  }, [lacksNames]);
  useEffect(() => {
    if (!lacksTotals) return;
    const timer = setTimeout(() => chat.store.gate.queue(() => detail.result.peek()?.version || detail.load(), detail), totalsWithin);
    return () => clearTimeout(timer);
  }, [lacksTotals]);
}

async function sendAnswer(chat: Chat, detail: Detail<Poll>, data: { options: number[]; version: string }, approves: boolean): Promise<void> {
  const { core, api } = chat.client;
  const onHeaders = (headers: Headers): void => void (headers.has("Klatch-Unconfirmed") && chat.report(words.asks.unconfirmed));
  const put = () => api.request("PUT", `${detail.path}/vote`, data, { onHeaders });
  detail.writes++;
  try {
    await (approves ? put() : core.write({ type: "vote", id: detail.of.id, data }, put)); // only the route says whether a cluster has it
  } catch (e) {
    chat.report(errorText(e));
  }
  detail.writes--;
  await detail.load();
}

function outcomeText(poll: Poll, { outcome, urgent }: Ask): string {
  if (outcome === "closed" && urgent) return words.asks.pagingEnded;
  if (outcome === "closed" || outcome === "expired") return words.asks[outcome];
  const by = (option: number): string => {
    const { votes = 0, users = [] } = poll.options[option] ?? {};
    return votes > maxNamed || users.length < votes ? words.asks.people(votes) : users.map((u) => isolated(shownName(u))).join(", ");
  };
  if (outcome === "acknowledged") return words.asks.acknowledgedBy(by(agree));
  if (outcome === "approved") return words.asks.approvedBy(by(agree));
  const declined = words.asks.declinedBy(by(decline));
  return poll.options[agree]?.votes ? `${declined} · ${words.asks.approvedBy(by(agree))}` : declined;
}
