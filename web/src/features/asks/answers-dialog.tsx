// Who has answered an ask, and who has not.

import type { Message, Poll, User, Voter } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { useDetail } from "../../state/use-detail.ts";
import { toCsv } from "../../text/csv.ts";
import { fullTime } from "../../text/time.ts";
import { Confirm, Dialog, openDialog } from "../../ui/dialog.tsx";
import { saveFile } from "../../ui/save-file.ts";
import { toast } from "../../ui/toast.tsx";
import { allPages, PeopleList } from "../polls/people-list.tsx";

export function AnswersDialog({ message, isAsker }: { message: Message; isAsker: boolean }) {
  const detail = useDetail<Poll>(message, "/poll");
  const poll = detail.result.value;
  const status = useSignal("");
  if (!poll?.ask) return <Dialog title={words.asks.answers}>{poll === null ? words.goneMessage : words.loading}</Dialog>;

  const { asked, kind, outcome } = poll.ask;
  const answerOf = (v: Voter): string =>
    v.options.map((o) => words.asks.given[o === 1 ? "declined" : kind === "approve" ? "approved" : "acknowledged"]).join(", ");
  const run = (action: () => Promise<unknown>, done: string) => (): void => {
    status.value = words.loading;
    action().then(
      () => (status.value = done),
      (e: unknown) => (status.value = sentence(errorText(e))),
    );
  };
  const download = async (): Promise<void> => {
    const missing = await allPages<User>(`${detail.path}/missing`);
    const voters = await allPages<Voter>(`${detail.path}/voters`); // last, so that somebody who answers meanwhile is in it
    const answered = new Set(voters.map((v) => v.user.id));
    const rows = [
      words.asks.columns,
      ...voters.map((v) => [v.user.username, v.user.display_name, answerOf(v), v.at ?? ""]),
      ...missing.filter((u) => !answered.has(u.id)).map((u) => [u.username, u.display_name, "", ""]),
    ];
    saveFile(new Blob([toCsv(rows)], { type: "text/csv" }), `answers-${message.id}.csv`);
  };
  const close = (): void =>
    void api.request("POST", `${detail.path}/close`).then(
      () => detail.load(),
      (e: unknown) => toast(errorText(e)),
    );
  const askToClose = (): void => openDialog(<Confirm title={words.asks.close} text={words.asks.closeText} yes={words.asks.close} then={close} />);
  const isOpen = outcome === "pending";
  return (
    <Dialog title={words.asks.answered(poll.voters, asked)}>
      {isAsker && (
        <div class="ask-actions">
          {isOpen && (
            <button type="button" onClick={run(() => api.request("POST", `${detail.path}/remind`), words.asks.reminded)}>
              {words.asks.remind}
            </button>
          )}
          <button type="button" onClick={run(download, "")}>
            {words.asks.download}
          </button>
          {isOpen && (
            <button type="button" onClick={askToClose}>
              {words.asks.close}
            </button>
          )}
          <p role="status">{status.value}</p>
        </div>
      )}
      {isAsker && poll.voters < asked && <PeopleList<User> title={words.asks.missing} path={`${detail.path}/missing`} userOf={(u) => u} testid="missing" />}
      {poll.voters > 0 && (
        <PeopleList<Voter>
          title={words.asks.answers}
          path={`${detail.path}/voters`}
          userOf={(v) => v.user}
          noteOf={(v) => `${answerOf(v)} · ${v.at ? fullTime(v.at) : ""}`}
          testid="answered"
        />
      )}
    </Dialog>
  );
}
