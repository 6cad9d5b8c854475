// Shows the #room links and :emoji: of a text. This chunk loads with the first text that may have one.

import type { Message } from "@klatch/client";
import { useComputed } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect } from "preact/hooks";
import { splitReferences } from "../../markdown/references.ts";
import { Shortcode } from "../../markdown/shortcodes.tsx";
import { useChat } from "../../state/context.ts";
import { roomDirectory } from "../../state/room-directory.ts";
import { roomName } from "../../state/room-text.ts";
import { roomHref } from "../../state/route.ts";
import { contained } from "../../text/isolate.ts";
import { OtherMention } from "./other-mention.tsx";

/** Rooms become links only with the message that names them. */
export function withReferences(text: string, message?: Message, mention?: string): ComponentChildren {
  if (message && mention) return <OtherMention m={message} name={mention} text={text} />;
  return splitReferences(text).map((part, i) => {
    if (typeof part === "string") return part;
    if (part.kind === "emoji") return <Shortcode key={i} name={part.name} />;
    return !import.meta.env.WIDGET && message ? <RoomLink key={`${i} ${part.name}`} name={part.name} text={part.text} message={message} /> : part.text;
  });
}

function RoomLink({ name, text, message }: { name: string; text: string; message: Message }) {
  const chat = useChat();
  const directory = roomDirectory(chat);
  // A room changes with each of its messages, and these two do not.
  const id = useComputed(() => directory.get(name)?.id).value;
  const title = useComputed(() => roomName(directory.get(name) ?? { name })).value;
  const ready = chat.store.connection.value === "online" && message.stream !== "open"; // the name may still grow
  useEffect(() => void (ready && directory.lookUp(name, message.id)), [ready, message.id]);
  if (!id) return <>{text}</>;
  return (
    <a class="room-link" href={roomHref(id)} title={title === name ? undefined : `#${name}`} dir="auto">
      #{contained(title)}
    </a>
  );
}
