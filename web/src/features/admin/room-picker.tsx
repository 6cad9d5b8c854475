// The one field for choosing rooms. It finds every room, by any words of its title or name.
//
// Its value has a line for the typed text, and one with the id of each chosen room. `pickedRooms` turns that into ids, so
// a title that was typed in full works without a click on its suggestion.

import { hasCode, type AdminRoomList, type Room } from "@klatch/client";
import { useComputed, useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/dialog-words.ts";
import type { Chat } from "../../state/chat.ts";
import { roomName } from "../../state/room-text.ts";
import { isolated } from "../../text/isolate.ts";
import { folded } from "../../text/matching.ts";
import type { ControlProps, Field } from "../../ui/field.tsx";
import { fieldError } from "../../ui/form.tsx";
import { Icon } from "../../ui/icon.tsx";
import { isComposing } from "../../ui/keyboard.ts";
import { optionId } from "../../ui/option-id.ts";
import { Suggestions, type Choice } from "../../ui/suggestions.tsx";
import { get } from "./actions.tsx";
import { roomLabel } from "./room-names.ts";

const mostShown = 6;
const mostCompared = 200;
const typingPause = 120;
const chosenMark = "\t"; // begins the line of a chosen room; the typed text is trimmed

type Found = Pick<Room, "id" | "name" | "title" | "private" | "archived">;

interface RoomField extends Pick<Field, "name" | "label" | "hint" | "required"> {
  /** Lets the user choose more than one. */
  several?: boolean;
  chosen?: readonly { id: string; name?: string }[];
}

/** Returns a form's field for rooms. Read its value with `pickedRooms`. */
export function roomField(chat: Chat, { several = false, chosen = [], ...field }: RoomField): Field {
  const initial = chosen.map(({ id, name }) => ({ id, label: roomLabel(chat, id, name) || id }));
  return { ...field, control: (props) => <RoomPicker several={several} initial={initial} control={props} /> };
}

/** Returns the ids of the rooms in a field's value. It throws an error for that field if the typed text is no room. */
export async function pickedRooms(field: string, value = ""): Promise<string[]> {
  const lines = value.split("\n").filter(Boolean);
  const ids = await Promise.all(lines.map(async (line) => (line.startsWith(chosenMark) ? line.trim() : typedRoom(field, line))));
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
  return { key: r.id, sign: "", icon: r.private ? "lock" : "hash", user: "", label: roomName(r), note, text: "" };
}

/** Puts open rooms before archived ones, and short titles first: they are closest to what was typed. */
const byCloseness = (a: Found, b: Found): number => Number(a.archived ?? false) - Number(b.archived ?? false) || roomName(a).length - roomName(b).length;

interface RoomPickerProps {
  several: boolean;
  initial: { id: string; label: string }[];
  control: ControlProps;
}

function RoomPicker({ several, initial, control }: RoomPickerProps) {
  const rooms = useSignal(initial);
  const found = useSignal<Found[]>([]);
  const active = useSignal(0);
  const choices = useComputed(() => found.value.map(choiceOf));
  const input = useRef<HTMLInputElement>(null);
  const turn = useRef(0);
  const answered = useRef(0); // the turn whose suggestions show
  const list = `${control.id}-found`;

  const suggest = async (): Promise<void> => {
    const mine = ++turn.current;
    await new Promise((done) => setTimeout(done, typingPause));
    if (mine !== turn.current || !input.current) return;
    const all = await findRooms(input.current.value.trim(), mostShown + rooms.peek().length).catch(() => []); // offline: sending says so
    // A list that opens after the user has moved on would shift the form under their pointer.
    if (mine !== turn.current || input.current !== document.activeElement) return;
    answered.current = mine;
    active.value = 0;
    found.value = all.filter((r) => !rooms.peek().some(({ id }) => id === r.id)).sort(byCloseness).slice(0, mostShown);
  };
  const take = (index: number): void => {
    const room = found.peek()[index]!;
    input.current!.value = "";
    input.current!.dispatchEvent(new Event("input", { bubbles: true })); // the form drops its error, and `type` a single room
    turn.current++;
    rooms.value = [...rooms.peek(), { id: room.id, label: `#${roomName(room)}` }];
    found.value = [];
  };
  const drop = (id: string): void => {
    rooms.value = rooms.peek().filter((r) => r.id !== id);
    input.current?.focus();
  };
  const type = (): void => {
    if (!several) rooms.value = [];
    void suggest();
  };
  const key = (e: KeyboardEvent): void => {
    const count = found.peek().length;
    const step = { ArrowDown: 1, ArrowUp: -1 }[e.key];
    const takes = e.key === "Enter" && count > 0 && answered.current === turn.current;
    if (isComposing(e) || !(step || takes)) return;
    e.preventDefault();
    if (!step) take(active.peek());
    else if (count === 0) void suggest();
    else active.value = (active.peek() + step + count) % count;
  };
  const expanded = choices.value.length > 0;
  return (
    <>
      <input
        {...control}
        ref={input}
        type="text"
        role="combobox"
        maxLength={100}
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        dir="auto"
        placeholder={words.searchRooms}
        aria-autocomplete="list"
        aria-expanded={expanded}
        aria-controls={list}
        aria-activedescendant={expanded ? optionId(list, active.value) : undefined}
        onInput={type}
        onClick={() => void suggest()}
        onKeyDown={key}
      />
      <Suggestions id={list} completer={{ choices, chosen: active }} take={take} />
      {rooms.value.length > 0 && (
        <ul class="chosen-rooms" data-testid="chosen-rooms">
          {rooms.value.map(({ id, label }) => (
            <li key={id}>
              <input type="hidden" name={control.name} value={chosenMark + id} />
              <bdi>{label}</bdi>
              <button type="button" class="icon-button" aria-label={common.removeMember(label)} onClick={() => drop(id)}>
                <Icon name="close" />
              </button>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
