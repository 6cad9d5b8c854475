import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText } from "../../state/error-text.ts";
import { personalOf } from "../../state/personal.ts";
import { pastTime } from "../../text/brief-time.ts";

const hour = 3600;

/** Pauses notifications on all devices for an hour, or resumes them. The change shows when its notice arrives. */
export function PauseControl({ chat }: { chat: Chat }) {
  const until = personalOf(chat).pausedUntil.value;
  const toggle = (): void => void api.request("PUT", "/me/pause", { duration_s: until ? 0 : hour }).catch((e: unknown) => chat.report(errorText(e)));
  return (
    <div class="field" data-testid="pause">
      <button type="button" onClick={toggle}>{until ? words.resumeNotifications : words.pauseForHour}</button>
      <span class="hint" role="status">{until && words.pausedUntil(pastTime(until))}</span>
    </div>
  );
}
