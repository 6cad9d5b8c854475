import type { Message } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { can } from "../../state/rights.ts";

/** Stops the open stream of a bot. */
export function StopButton({ message: m }: { message: Message }) {
  const chat = useChat();
  if (!(m.system || chat.store.people.users.get(m.user)?.bot) || !can(m.room, "post") || chat.hides(m)) return null;
  const stop = (button: HTMLElement): void => {
    button.closest("article")?.focus({ preventScroll: true }); // the button goes when the stream ends
    api.request("POST", `/rooms/${m.room}/messages/${m.id}/stop`).catch((e: unknown) => chat.report(errorText(e)));
  };
  return (
    <div style={{ marginBlock: "0.35rem", fontSize: "0.8125rem" }}>
      <button type="button" onClick={(e) => stop(e.currentTarget)} data-testid="stop">
        <span aria-hidden="true">■ </span>
        {words.stopStream}
      </button>
    </div>
  );
}
