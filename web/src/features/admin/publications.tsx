// The published rooms, and the dialog that publishes one.

import type { Publication as Published, Room } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { roomName } from "../../state/room-text.ts";
import { pastTime } from "../../text/brief-time.ts";
import { folded } from "../../text/matching.ts";
import { Publication } from "../publish/publication.tsx";
import { get, revision, show, type Action } from "./actions.tsx";
import { Tile } from "./glyph.tsx";
import type { Page, Row } from "./list.tsx";
import { roomLabel } from "./room-names.ts";

/** The server does not search this list, which has at most 1,000 rooms. */
export async function loadPublications(chat: Chat, search: string, after: string): Promise<Page<Published>> {
  const { items, next } = await get<Page<Published>>("/admin/publications", { after });
  const matches = (p: Published): boolean => [p.name, roomLabel(chat, p.room, p.name)].some((name) => folded(name).includes(folded(search)));
  return { items: items.filter(matches), next };
}

export function publicationRow(chat: Chat, p: Published): Row {
  return {
    key: p.room,
    sign: <Tile name="rooms" />,
    title: roomName(chat.store.rooms.get(p.room) ?? p),
    tags: [[common.publishing.on, "good"]],
    details: [words.since(pastTime(p.since)), p.earlier && words.withEarlier],
    menu: [publication(chat, p.room)],
  };
}

export function publication(chat: Chat, id: string): Action {
  const run = async (): Promise<void> => {
    const room = await api.room(id);
    show(roomName(room), <RoomPublication chat={chat} initial={room} />);
  };
  return { label: common.publishing.title, run };
}

function RoomPublication({ chat, initial }: { chat: Chat; initial: Room }) {
  const room = useSignal(initial);
  const changed = (now: Room): void => {
    room.value = now;
    revision.value++;
  };
  return <Publication chat={chat} room={room.value} changed={changed} />;
}
