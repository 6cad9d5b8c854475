// Who has voted for each option of a poll.

import type { Poll, PollOption } from "@klatch/client";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import type { Detail } from "../../state/message-details.ts";
import { shownName } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";
import { openLazyDialog } from "../../ui/lazy-dialog.ts";
import { Popover } from "../../ui/popover.tsx";
import { withReferences } from "../references/lazy-references.ts";
import type { Ballot } from "./ballot.ts";

const namesOf = ({ users, votes }: PollOption): string => users.map((u) => isolated(shownName(u))).join(", ") + (votes > users.length ? ` ${words.andMore(votes - users.length)}` : "");

export function Voters({ detail, ballot, anchor }: { detail: Detail<Poll>; ballot: Ballot; anchor: Element }) {
  useEffect(() => void (detail.totals && detail.load()), []);
  const poll = detail.result.value;
  if (!poll) return null;
  const showAll = (): void => openLazyDialog(() => import("./people-dialogs.tsx"), ({ VotersDialog }) => <VotersDialog message={detail.of} voters={poll.voters} />);
  return (
    <Popover anchor={anchor} title={words.voters(poll.voters)}>
      <dl class="poll-voters">
        {poll.options.map((o, i) => o.votes > 0 && [<dt dir="auto">{withReferences(ballot.options[i] ?? "")}</dt>, <dd>{namesOf(o)}</dd>])}
      </dl>
      {poll.options.some((o) => o.votes > o.users.length) && <button type="button" onClick={showAll}>{words.showAllVoters}</button>}
    </Popover>
  );
}
