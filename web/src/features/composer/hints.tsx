// Says above a composer what the room's rules mean for the message in it.

import type { Message } from "@klatch/client";
import type { Signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { isInCodeBlock } from "../../markdown/open-code.ts";
import { askDrafts } from "../../state/asks.ts";
import { useChat } from "../../state/context.ts";
import { everyoneNames } from "../../text/everyone.ts";
import { isolated } from "../../text/isolate.ts";
import { Icon } from "../../ui/icon.tsx";
import { mac, onTouch } from "../../ui/keyboard.ts";
import { lazy } from "../../ui/lazy.tsx";
import { Answers } from "../bots/answers.tsx";
import type { LateMention } from "./late-mention.ts";
import { mentionLimit, namesIn, reachOf } from "./mention-limit.ts";
import { previewShown } from "./preview-shown.ts";
import { countdown } from "./slow-mode.ts";

const LateMentions = lazy(async () => (await import("./late-mentions.tsx")).LateMentions);
const AskNote = /* @__PURE__ */ lazy(async () => (await import("../asks/ask-note.tsx")).AskNote);
const Preview = lazy(async () => (await import("./preview.tsx")).Preview);
const Outsiders = /* @__PURE__ */ lazy(async () => (await import("../people/outsiders.tsx")).Outsiders);

interface HintsProps {
  room: string;
  /** The key of the draft. */
  place?: string;
  text: string;
  /** The seconds that slow mode still takes. */
  wait: number;
  tick: () => void;
  sent?: Message | null;
  late?: Signal<LateMention | null>;
}

export function Hints({ room, place, text, wait, tick, sent, late }: HintsProps) {
  useEffect(() => {
    if (wait <= 0) return;
    tick(); // an edit may have hidden the countdown
    const timer = setInterval(tick, 250);
    return () => clearInterval(timer);
  }, [wait > 0]);
  return (
    <>
      {place && <Answers at={place} quote />}
      {wait > 0 && (
        <p class="composer-hint" role="timer" data-testid="slow-mode">
          <Icon name="clock" />
          {words.slowModeWait(countdown(wait))}
        </p>
      )}
      {!import.meta.env.WIDGET && place && askDrafts.value[place] && <AskNote room={room} place={place} text={text} />}
      <div aria-live="polite">
        {!import.meta.env.WIDGET && sent && <Outsiders key={sent.id} sent={sent} />}
        {late?.value && <LateMentions late={late} />}
        <CodeHint text={text} />
        <MentionHint room={room} text={text} />
      </div>
      {previewShown.value && <Preview room={room} text={text} />}
    </>
  );
}

/** Says why Enter does not send. */
export function CodeHint({ text }: { text: string }) {
  if (onTouch.value || !isInCodeBlock(text, text.length)) return null;
  return <p class="composer-hint" data-testid="code-hint">{words.openCode(isolated(mac ? "⌘↵" : `${words.keyNames.ctrl}+↵`))}</p>;
}

/** Says that mentions will not notify. `before` is the text that an edit replaces, whose mentions count too. */
export function MentionHint({ room, text, before = "" }: { room: string; text: string; before?: string | undefined }) {
  const chat = useChat();
  const limit = mentionLimit(chat, room);
  if (limit === Infinity) return null;
  const names = namesIn(text);
  const everyone = names.find((name) => everyoneNames.includes(name));
  const tooMany = names.length > 0 && reachOf(chat, [...names, ...namesIn(before)]) > limit;
  if (!everyone && !tooMany) return null;
  return (
    <p class="composer-hint" data-testid="mention-hint">
      <Icon name="users" />
      {[words.mentionLimit(limit), everyone && words.cannotMentionEveryone(isolated(`@${everyone}`)), tooMany && words.tooManyMentions].filter(Boolean).join(" ")}
    </p>
  );
}
