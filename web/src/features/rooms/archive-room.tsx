// Archives a room or brings it back, in its settings.

import type { Room } from "@klatch/client";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { can } from "../../state/rights.ts";
import { closeDialog } from "../../ui/dialog.tsx";
import { Form } from "../../ui/form.tsx";
import { Section } from "../../ui/section.tsx";

export function ArchiveRoom({ chat, room: r }: { chat: Chat; room: Room }) {
  const text = words.archiving;
  const title = r.archived ? text.undo : text.title;
  if (!can(r.id, "archive_room")) {
    return (
      <Section title={title}>
        <p class="soft">{r.archived ? text.byAdmin : text.isDefault}</p>
      </Section>
    );
  }
  const toggle = async (): Promise<void> => {
    chat.store.rooms.setFacts(await api.updateRoom(r.id, { archived: !r.archived }));
    closeDialog();
  };
  return (
    <Section title={title}>
      <p class="soft">{r.archived ? text.undoText : text.text}</p>
      <Form fields={[]} submit={title} then={toggle} focus={false} />
    </Section>
  );
}
