// Sorts the user's rooms into the sections of the sidebar.

import { words } from "../../i18n/words.ts";
import { layout } from "../../state/categories.ts";
import type { Chat } from "../../state/chat.ts";
import { roomName } from "../../state/room-text.ts";
import { byName } from "../../text/collate.ts";

export interface Section {
  /** That of a category, or one in capitals, which no category has. */
  id: string;
  name: string;
  collapsed: boolean;
  /** The rooms to show. A collapsed section keeps the open one, and those with something for the user. */
  shown: string[];
  all: string[];
}

export function sectionsOf({ store, rooms, roomPreferences }: Chat): Section[] {
  const { categories = [], collapsed = [] } = layout.value;
  const sections = [{ id: "FAVORITES", name: words.favorites }, ...categories, { id: "ROOMS", name: words.rooms }, { id: "DIRECT", name: words.directs }].map(
    ({ id, name }): Section => ({ id, name, collapsed: collapsed.includes(id), shown: [], all: [] }),
  );
  const places = new Map(categories.flatMap((c, i) => c.rooms.map((room) => [room, i + 1])));
  const sorted = [...store.rooms.joined.value].sort((a, b) => +a.direct - +b.direct || (a.direct ? ((a.last?.id ?? "") < (b.last?.id ?? "") ? 1 : -1) : byName(roomName(a), roomName(b))));
  for (const r of sorted) {
    const section = sections.at(roomPreferences.byRoom.value[r.id]?.favorite ? 0 : r.direct ? -1 : (places.get(r.id) ?? -2))!;
    section.all.push(r.id);
    if (!section.collapsed || r.id === rooms.open.value || roomPreferences.countsOf(r).personal > 0) section.shown.push(r.id);
  }
  return sections.filter((s, i) => s.all.length > 0 || i > categories.length);
}
