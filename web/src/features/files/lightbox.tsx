// A picture as large as the window. The arrow keys go on to the other pictures of the room.

import { isAside, type Attachment, type Message } from "@klatch/client";
import { timelineKey } from "@klatch/client/core";
import { useSignal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import type { Chat } from "../../state/chat.ts";
import { contained } from "../../text/isolate.ts";
import { Dialog } from "../../ui/dialog.tsx";
import { IconButton } from "../../ui/icon.tsx";
import { isPicture } from "./is-picture.ts";

const picturesOf = (m: Message): Attachment[] => (m.attachments ?? []).filter(isPicture);

/** The pictures that can be seen in the message's room or thread, or those of a message that is not in it. */
function picturesAround(chat: Chat, message: Message): Attachment[] {
  const { store } = chat;
  const seen = store.timeline(timelineKey(message.room, isAside(message) ? message.reply_to : "")).rows.peek().map((e) => e.shown.peek().message).filter((m) => !chat.hides(m));
  return (seen.some((m) => m.id === message.id) ? seen : [message]).flatMap(picturesOf);
}

export function Lightbox({ chat, message, id }: { chat: Chat; message: Message; id: string }) {
  const all = useMemo(() => picturesAround(chat, message), [message]);
  const at = useSignal(Math.max(0, all.findIndex((f) => f.id === id)));
  const go = (step: number): void => void (at.value = Math.max(0, Math.min(all.length - 1, at.peek() + step)));
  useEffect(() => {
    const forward = words.dir === "rtl" ? "ArrowLeft" : "ArrowRight";
    const key = (e: KeyboardEvent): void => {
      if (e.key !== "ArrowLeft" && e.key !== "ArrowRight") return;
      e.preventDefault();
      go(e.key === forward ? 1 : -1);
    };
    window.addEventListener("keydown", key);
    return () => window.removeEventListener("keydown", key);
  }, []);
  const f = all[at.value]!;
  return (
    <Dialog title={contained(f.name)}>
      <div class="lightbox" data-testid="lightbox">
        <img key={f.id} src={f.url} alt={f.description || f.name} style={f.preview ? { backgroundImage: `url("${f.preview}")` } : {}} />
        {f.description && <p dir="auto">{f.description}</p>}
        <div class="choices">
          {all.length > 1 && <IconButton name="back" label={words.earlierPicture} onClick={() => go(-1)} />}
          <a href={f.url} download={f.name}>
            {words.download}
          </a>
          {all.length > 1 && <IconButton name="go" label={words.laterPicture} onClick={() => go(1)} />}
        </div>
      </div>
    </Dialog>
  );
}
