// The one field for choosing rooms. It finds every room, by any words of its title or name.
// A title that was typed in full works without a click on its suggestion.

import { hasCode, type AdminRoomList, type Room } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import type { Chat } from "../../state/chat.ts";
import { roomName } from "../../state/room-text.ts";
import { isolated } from "../../text/isolate.ts";
import { folded } from "../../text/matching.ts";
import type { Field } from "../../ui/field.tsx";
import { fieldError } from "../../ui/form.tsx";
import type { Choice } from "../../ui/suggestions.tsx";
import { get } from "./actions.tsx";
import { Picker, readPicker } from "./picker.tsx";
import { roomLabel } from "./room-names.ts";

const mostCompared = 200;

type Found = Pick<Room, "id" | "name" | "title" | "private" | "archived">;

interface RoomField extends Pick<Field, "name" | "label" | "hint" | "required"> {
  /** Lets the user choose more than one. */
  several?: boolean;
  chosen?: readonly { id: string; name?: string }[];
}

/** Returns a form's field for rooms. Read its value with `pickedRooms`. */
export function roomField(chat: Chat, { several = false, chosen = [], ...field }: RoomField): Field {
  const initial = chosen.map(({ id, name }) => ({ id, label: roomLabel(chat, id, name) || id }));
  return { ...field, control: (props) => <Picker find={suggest} placeholder={words.searchRooms} several={several} initial={initial} control={props} /> };
}

/** Returns the ids of the rooms in a field's value. It throws an error for that field if the typed text is no room. */
export async function pickedRooms(field: string, value = ""): Promise<string[]> {
  const { typed, ids } = readPicker(value);
  if (typed) ids.unshift(await typedRoom(field, typed));
  return [...new Set(ids)];
}

async function typedRoom(field: string, text: string): Promise<string> {
  const wanted = [text, text.replace(/^#/, "")].map(folded);
  const found = await findRooms(text, mostCompared);
  const exact = found.filter((r) => wanted.includes(folded(roomName(r))) || wanted.includes(r.name));
  if (exact.length > 1) throw fieldError(field, words.roomPicker.several);
  const room = exact[0] ?? (await referredRoom(text));
  if (!room) throw fieldError(field, words.roomPicker.unknown(isolated(text)));
  return room.id;
}

/** Looks up an id or a key, which no search finds. */
async function referredRoom(text: string): Promise<Found | undefined> {
  if (/^\.+$/.test(text)) return undefined; // a URL would drop a segment of dots
  return get<Found>(`/admin/rooms/${encodeURIComponent(text)}`).catch((e: unknown) => {
    if (hasCode(e, "not_found")) return undefined;
    throw e;
  });
}

/** Reads pages until it has `most` rooms, because a page may be short. */
async function findRooms(text: string, most: number): Promise<Found[]> {
  const search = text.replace(/^#/, "");
  const found: Found[] = [];
  for (let after: string | null = ""; after !== null && found.length < most; ) {
    const page: AdminRoomList = await get("/admin/rooms", { kind: "named", search, after });
    found.push(...page.items);
    after = page.next;
  }
  return found;
}

function choiceOf(r: Found): Choice {
  const note = [r.title && r.name, r.archived && words.archived].filter(Boolean).join(" · ");
  return { key: r.id, sign: "", icon: r.private ? "lock" : "hash", user: "", label: roomName(r), note, text: `#${roomName(r)}` };
}

/** Puts open rooms before archived ones, and short titles first: they are closest to what was typed. */
const byCloseness = (a: Found, b: Found): number => Number(a.archived ?? false) - Number(b.archived ?? false) || roomName(a).length - roomName(b).length;

async function suggest(text: string, count: number): Promise<Choice[]> {
  const found = await findRooms(text, count);
  return found.sort(byCloseness).map(choiceOf);
}
