// What a row shows below its text: a poll, quotations of linked messages, and the preview of a link.

import type { Message } from "@klatch/client";
import { linkedMessage } from "../../markdown/message-link.ts";
import { useChat } from "../../state/context.ts";
import { MessageDetails } from "../../state/message-details.ts";
import { can } from "../../state/rights.ts";
import { lazy } from "../../ui/lazy.tsx";
import { addStyles } from "../../ui/styles.ts";
import { hasAskCard } from "../asks/has-card.ts";
import { ballotOf } from "../polls/ballot.ts";
import { PollCard } from "../polls/poll-card.tsx";
import css from "./cards.css?inline";
import { LinkCard } from "./link-card.tsx";
import { linksIn } from "./links.ts";
import { Quotation } from "./quotation.tsx";

addStyles(css);

const maxQuotations = 3;

const AskCards = lazy<{ message: Message }>(async () => (await import("../asks/ask-card.tsx")).AskCards);

export function Cards({ message: m, goTo }: { message: Message; goTo: (id: string) => void }) {
  const { client, store } = useChat();
  const { previewsOff } = client.core.part(MessageDetails);
  const ballot = ballotOf(m);
  const links = linksIn(m.body);
  const quoted = links.filter(linkedMessage);
  const manages = (m.user === store.myId && can(m.room, "delete_own")) || can(m.room, "delete_others");
  return (
    <>
      {ballot && <PollCard message={m} ballot={ballot} mayClose={manages} />}
      {hasAskCard(m) && <AskCards message={m} />}
      {quoted.slice(-maxQuotations).map((href) => (
        <Quotation key={href} href={href} shownIn={m.room} goTo={goTo} />
      ))}
      {m.id && links.length > quoted.length && !previewsOff.value && <LinkCard message={m} mayRemove={manages} off={previewsOff} />}
    </>
  );
}
