import type { MeetingLink } from "@klatch/client";
import { useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { Icon } from "../../ui/lazy-icon.tsx";

/** Posts a link to a new meeting on the operator's service. */
export function MeetingButton({ room }: { room: string }) {
  const chat = useChat();
  const busy = useRef(false);
  const post = async (e: MouseEvent): Promise<void> => {
    if (busy.current || e.detail > 1) return; // the server can be faster than a double click
    busy.current = true;
    try {
      const { url } = await chat.client.api.request<MeetingLink>("POST", `/rooms/${room}/meeting`);
      await chat.client.send(room, words.calling.meetingPost(url)).catch(() => undefined); // its row shows a failure
    } catch (error) {
      chat.report(errorText(error));
    }
    busy.current = false;
  };
  const label = words.calling.meeting;
  return (
    <button type="button" class="icon-button call-button" title={label} aria-label={label} data-testid="call-button" onClick={(e) => void post(e)}>
      <Icon name="meeting" />
    </button>
  );
}
