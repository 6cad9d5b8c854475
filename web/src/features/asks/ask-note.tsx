// Says above a composer what its message asks for, and of whom.

import type { AskOptions, AskPreview } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import { askDrafts, setAskDraft } from "../../state/asks.ts";
import { shownName } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";
import { IconButton } from "../../ui/icon.tsx";
import { addStyles } from "../../ui/styles.ts";
import { namesIn } from "../composer/mention-limit.ts";
import css from "./asks.css?inline";

addStyles(css);

const typingPause = 300;
const maxPaged = 20;

export function AskNote({ room, place, text }: { room: string; place: string; text: string }) {
  const options = askDrafts.value[place]?.options ?? {};
  const urgent = options.urgent === true;
  const names = [...new Set(namesIn(text))].join();
  const { preview, isCurrent } = usePreview(room, names, urgent);
  const problem = preview && problemOf(preview, urgent);
  // A display name becomes a mention only when the message is sent.
  const holdsBack = isCurrent && problem && (preview.asked > 0 || names === "");
  useEffect(() => {
    const draft = askDrafts.peek()[place];
    if (draft) setAskDraft(place, { ...draft, problem: holdsBack ? { text: problem, of: text } : undefined });
  }, [place, holdsBack, problem, text]);

  const change = (more: AskOptions): void => setAskDraft(place, { ...askDrafts.peek()[place], options: { ...options, ...more } });
  const needsAll = options.need ? options.need === "all" : options.kind !== "approve" && !urgent;
  const cancel = (button: Element): void => {
    button.closest("form")?.querySelector("textarea")?.focus();
    setAskDraft(place, undefined);
  };
  return (
    <div class="ask-note" role="group" aria-label={titleOf(options)} data-testid="ask-note">
      <div>
        <strong>{titleOf(options)}</strong>
        <label>
          <input type="checkbox" name="ask-all" checked={needsAll} onChange={(e) => change({ need: e.currentTarget.checked ? "all" : "one" })} />
          {words.asks.needAll}
        </label>
        {(urgent || !preview?.no_urgent) && (
          <label>
            <input type="checkbox" name="ask-urgent" checked={urgent} onChange={(e) => change({ urgent: e.currentTarget.checked })} />
            {words.urgent}
          </label>
        )}
        <p role="status">{preview && (problem ?? reachOf(preview))}</p>
      </div>
      <IconButton name="close" label={words.cancel} onClick={(e) => cancel(e.currentTarget)} />
    </div>
  );
}

const titleOf = (options: AskOptions): string => (options.kind === "approve" ? words.askApproval : words.askAcknowledgement);

/** Returns the last preview that has arrived, and whether it is of the present input. */
function usePreview(room: string, names: string, urgent: boolean): { preview: AskPreview | undefined; isCurrent: boolean } {
  const path = `/rooms/${room}/ask-preview?names=${encodeURIComponent(names)}&urgent=${urgent}`;
  const last = useSignal<{ path: string; preview: AskPreview } | undefined>(undefined);
  useEffect(() => {
    let wanted = true;
    const load = async (): Promise<void> => {
      const preview = await api.request<AskPreview>("GET", path).catch(() => undefined); // offline: the post will tell
      if (wanted) last.value = preview && { path, preview };
    };
    const timer = setTimeout(() => void load(), last.peek() ? typingPause : 0);
    return () => {
      wanted = false;
      clearTimeout(timer);
    };
  }, [path]);
  return { preview: last.value?.preview, isCurrent: last.value?.path === path };
}

function problemOf({ asked, no_urgent }: AskPreview, urgent: boolean): string | undefined {
  if (urgent && no_urgent) return words.asks.noUrgent;
  if (asked === 0) return words.asks.mentionSomebody;
  if (urgent && asked > maxPaged) return words.asks.tooManyUrgent(maxPaged);
  return undefined;
}

function reachOf({ asked, quiet, quiet_users: users }: AskPreview): string {
  if (quiet === 0) return words.asks.asksPeople(asked);
  const more = quiet > users.length ? ` ${words.andMore(quiet - users.length)}` : "";
  return `${words.asks.asksPeople(asked)} ${words.asks.quiet(users.map((u) => isolated(shownName(u))).join(", ") + more)}`;
}
