// The part of the activity that lists the asks which wait for the user's answer.

import type { Message } from "@klatch/client";
import { useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { Body } from "../../markdown/body.tsx";
import { owedAsks } from "../../state/asks.ts";
import { useChat } from "../../state/context.ts";
import { messageHref } from "../../state/route.ts";
import { pastTime } from "../../text/brief-time.ts";
import { activeElement } from "../../ui/focus.ts";
import { UserTag } from "../../ui/user-tag.tsx";
import { Attachments } from "../files/attachments.tsx";
import { namesIn } from "../references/names.tsx";
import { AskCards } from "./ask-card.tsx";

export function OwedList() {
  if (owedAsks.value.length === 0) return null;
  return (
    <section class="owed-asks" aria-label={words.asks.owed} data-testid="owed-asks">
      <h2>{words.asks.owed}</h2>
      {owedAsks.value.map((m) => (
        <OwedAsk key={m.id} message={m} />
      ))}
    </section>
  );
}

/** It has the whole message, so that nobody approves a summary. */
function OwedAsk({ message: m }: { message: Message }) {
  const chat = useChat();
  const room = chat.store.rooms.get(m.room);
  const view = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const article = view.current!;
    const activity = article.parentElement!.parentElement!;
    return () => {
      if (!article.contains(activeElement())) return;
      activity.tabIndex = -1; // an answer removes the ask, and the keyboard must not lose its place
      activity.focus({ preventScroll: true });
    };
  }, []);
  return (
    <article ref={view}>
      <header>
        <strong>
          <bdi>{m.system ? words.systemMessage : chat.names.titleOf(m.user)}</bdi>
        </strong>
        {!m.system && <UserTag user={chat.store.people.users.get(m.user)} />}
        <a href={messageHref(m)}>
          <bdi>{(room && chat.titleOf(room)) || words.direct}</bdi> · <time dateTime={m.at}>{pastTime(m.at)}</time>
        </a>
      </header>
      <div class="content">
        <Body text={m.body} names={namesIn(chat, m)} />
      </div>
      {m.attachments && <Attachments chat={chat} message={m} />}
      <AskCards message={m} />
    </article>
  );
}
