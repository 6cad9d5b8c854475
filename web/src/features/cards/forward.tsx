// Forwarding posts a link, which readers see as a quotation. A copy would outlive the original, and escape its room.

import type { Message, Room } from "@klatch/client";
import { useMemo } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { splitForward } from "../../markdown/message-link.ts";
import { summary } from "../../markdown/summary.ts";
import { useChat } from "../../state/context.ts";
import { errorText } from "../../state/error-text.ts";
import { messageLink } from "../../state/links.ts";
import { can } from "../../state/rights.ts";
import { closeDialog, Dialog } from "../../ui/dialog.tsx";
import { Form, type Field, type Values } from "../../ui/form.tsx";

export function Forward({ message: m }: { message: Message }) {
  const chat = useChat();
  const fields = useMemo((): Field[] => {
    const source = chat.store.rooms.get(m.room);
    const title = (r: Room): string => chat.titleOf(r) || words.direct;
    const rooms = chat.store.rooms.joined.peek().filter((r) => can(r.id, "post"));
    rooms.sort((a, b) => Number(!!a.direct) - Number(!!b.direct) || title(a).localeCompare(title(b)));
    const options = rooms.map((r) => [r.id, r.direct ? title(r) : `#${title(r)}`] as const);
    return [
      { name: "room", label: words.forwardTo, required: true, options: [["", words.chooseConversation], ...options], hint: source?.private || source?.direct ? words.forwardsPrivate : "" },
      { name: "comment", label: words.forwardComment },
    ];
  }, []);
  const send = async (values: Values): Promise<void> => {
    const [comment, link] = splitForward(m.body);
    const original = link && !comment && !m.attachments ? link : messageLink(m);
    chat.client.send(values["room"]!, `${values["comment"]}\n${original}`.trim()).then(
      () => chat.report(words.forwarded),
      (e: unknown) => chat.report(words.notSent(errorText(e))),
    );
    closeDialog();
  };
  return (
    <Dialog title={words.forward}>
      <p class="body" dir="auto">{chat.withNames(summary(m), m)}</p>
      <Form fields={fields} submit={words.send} then={send} />
    </Dialog>
  );
}
