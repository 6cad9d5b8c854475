// The sidebar's ways to Later, the directory, notes and the user's status. It loads after the first connection.

import { useEffect } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { colleaguesOf } from "../../state/colleagues.ts";
import { useChat } from "../../state/context.ts";
import { isDue, laterOf } from "../../state/later.ts";
import { personalOf } from "../../state/personal.ts";
import { isAppMode, isGuest } from "../../state/rights.ts";
import { Icon } from "../../ui/lazy-icon.tsx";
import { showLater } from "../later/open.tsx";
import { openNotes } from "../saved/actions.ts";
import { useFactorReminder } from "../settings/factor-reminder.tsx";
import { useExcerpts } from "../sidebar/excerpts.tsx";
import { arrive } from "../welcome/arrival.tsx";
import { showPerson } from "./open-dialog.tsx";
import { showDirectory } from "./open-directory.tsx";

export function Places() {
  const chat = useChat();
  const { myId } = chat.store;
  const online = chat.store.connection.value === "online";
  useEffect(() => void (online && arrive(chat)), [online]);
  useFactorReminder();
  useExcerpts();
  const paused = personalOf(chat).pausedUntil.value;
  const status = colleaguesOf(chat).get(myId)?.status;
  const due = laterOf(chat).items.value?.filter(isDue).length ?? 0;
  const statusLabel = paused ? words.paused : isAppMode() ? words.notifications : words.statusText;
  return (
    <div class="places">
      <button type="button" title={words.scheduled.title} data-testid="later-link" onClick={() => showLater()}>
        <Icon name="bookmark" />
        <span>{words.scheduled.title}</span>
        {due > 0 && <span class="badge named" role="img" aria-label={`${words.scheduled.due}: ${due}`}>{due}</span>}
      </button>
      {!isAppMode() && !isGuest() && <button type="button" title={words.directory} onClick={() => showDirectory(chat)}><Icon name="users" /><span>{words.directory}</span></button>}
      {!isAppMode() && <button type="button" title={words.notesLink} onClick={() => openNotes(chat)}><Icon name="pencil" /><span>{words.notesLink}</span></button>}
      <button type="button" class={paused || status ? "set" : ""} title={status || statusLabel} onClick={(e) => showPerson(chat, myId, e.currentTarget)}>
        <Icon name={paused || isAppMode() ? "muted" : "smile"} />
        <span>{statusLabel}</span>
      </button>
    </div>
  );
}
