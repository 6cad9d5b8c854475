// Publishes a room on the web, and ends that. A room's settings and the administration area both show this.

import type { Room } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { isAppMode, mayOnServer } from "../../state/rights.ts";
import { roomName } from "../../state/room-text.ts";
import { isolated } from "../../text/isolate.ts";
import { Form, type Field, type Values } from "../../ui/form.tsx";
import { LinkField } from "../../ui/link-field.tsx";
import { agrees } from "../../ui/prompt.tsx";
import { Section } from "../../ui/section.tsx";
import { addStyles } from "../../ui/styles.ts";
import { publicRoomLink } from "./public-link.ts";
import css from "./publication.css?inline";

addStyles(css);

/** The `published_from` of a room whose whole history is published. */
const fromBeginning = "00000000000000000000000001";

export const mayPublish = (r: Pick<Room, "private" | "direct">): boolean => mayOnServer("administer") && !isAppMode() && !r.private && !r.direct;

interface PublicationProps {
  chat: Chat;
  room: Room;
  /** Gets the room after each change. */
  changed: (room: Room) => void;
}

export function Publication({ chat, room: r, changed }: PublicationProps) {
  const text = words.publishing;
  const path = `/admin/rooms/${r.id}/publication`;
  const name = isolated(roomName(r));
  const published = Boolean(r.published_from);
  const whole = r.published_from === fromBeginning;
  const box = useRef<HTMLDivElement>(null);
  const switches = useSignal(0);
  // The button that had the focus is gone after a switch.
  useLayoutEffect(() => void (switches.value && box.current?.querySelector("input")?.focus()), [switches.value]);

  const publish = async (values: Values): Promise<void | false> => {
    const earlier = values["earlier"] === "true";
    if (published && earlier === whole) return;
    const exposesMore = !published || earlier;
    if (exposesMore && !(await agrees(text.ask(name), `${earlier ? text.wholeHistory : text.fromNow} ${text.copiesStay}`, text.publish))) return false;
    await api.request("PUT", path, { earlier });
    changed(await api.room(r.id));
    if (!published) switches.value++;
  };
  const unpublish = async (): Promise<void | false> => {
    if (!(await agrees(text.unpublishAsk(name), `${text.unpublishText} ${text.copiesStay}`, text.unpublish))) return false;
    await api.request("DELETE", path);
    changed(await api.room(r.id));
    switches.value++;
  };
  const fields: Field[] = [{ name: "earlier", label: text.earlier, hint: text.earlierHint, type: "checkbox", value: String(whole) }];
  return (
    <div ref={box} class="publication" data-testid="publication">
      {published ? (
        <>
          <Section key="published" title={text.on}>
            <LinkField label={text.address} link={publicRoomLink(chat, r.id)} until={whole ? text.showsAll : text.showsLater} />
            <Form fields={fields} submit={words.save} then={publish} stays />
          </Section>
          <Section title={text.unpublish}>
            <p class="soft">{text.unpublishText}</p>
            <Form fields={[]} submit={text.unpublish} then={unpublish} focus={false} />
          </Section>
        </>
      ) : (
        <Section key="unpublished" title={text.off}>
          <p class="soft">{text.explanation}</p>
          <p class="soft">{text.copiesStay}</p>
          <Form fields={fields} submit={text.publish} then={publish} focus={false} />
        </Section>
      )}
    </div>
  );
}
