// The files of a message. All take their space before they are loaded, so the list never jumps.

import type { Attachment, Message } from "@klatch/client";
import { words } from "../../i18n/words.ts";
import type { Chat } from "../../state/chat.ts";
import { fileSize } from "../../text/filesize.ts";
import { Icon } from "../../ui/icon.tsx";
import { isPicture } from "./is-picture.ts";
import { showPicture } from "./open-dialog.tsx";

const widest = 400; // pixels
const highest = 320;

export function Attachments({ chat, message }: { chat: Chat; message: Message }) {
  return (
    <div class="attachments">
      {message.attachments?.map((f) => {
        if (isPicture(f)) return Picture(f, () => showPicture(chat, message, f.id));
        const [kind] = f.type.split("/");
        if (f.url && kind === "video") {
          return (
            <div key={f.id} class="film">
              <video src={f.url} controls preload="metadata" aria-label={f.description || f.name} onError={(e) => sayGone(e.currentTarget, f)} />
            </div>
          );
        }
        return (
          <div key={f.id} class="file">
            <Icon name="file" />
            <a {...(f.url ? { href: f.url } : {})} download={f.name}>
              <bdi>{f.name}</bdi>
            </a>
            <span class="soft">{`${kindOf(f)} · ${fileSize(f.size)}`}</span>
            {f.url && kind === "audio" && <audio src={f.url} controls preload="none" aria-label={f.description || f.name} onError={(e) => sayGone(e.currentTarget, f)} />}
          </div>
        );
      })}
    </div>
  );
}

/** Browsers show an empty player for a film or sound that they cannot load. */
function sayGone(player: HTMLElement, { name }: Attachment): void {
  if (player.parentElement) player.parentElement.dataset.gone = words.noPicture(name);
}

function Picture({ id, url, preview, name, description, width = 400, height = 300 }: Attachment, open: () => void) {
  const fit = Math.min(width, widest, (highest * width) / height);
  const click = (e: MouseEvent): void => {
    if (e.ctrlKey || e.metaKey || e.shiftKey) return; // in another tab
    e.preventDefault();
    open();
  };
  return (
    <a key={id} class="picture" href={url} style={{ width: `${fit}px`, aspectRatio: `${width} / ${height}` }} onClick={click} data-testid="picture">
      <img src={preview ?? url} alt={description || name} loading="lazy" decoding="async" onError={(e) => (e.currentTarget.alt = words.noPicture(name))} />
    </a>
  );
}

/** PDF of Overview.pdf, or what follows the slash in a media type. */
function kindOf({ name, type }: Attachment): string {
  return (/\.(\w{1,8})$/.exec(name)?.[1] ?? type.replace(/.*\//, "")).toUpperCase();
}
