// Goes to a room or a person by a part of the name: a chunk of its own.

import type { Room, User } from "@klatch/client";
import { useComputed, useSignal } from "@preact/signals";
import { useEffect, useId, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { colleaguesOf } from "../../state/colleagues.ts";
import { errorText } from "../../state/error-text.ts";
import { isGuest, mayOpenDirect } from "../../state/rights.ts";
import { directRoom, publicRooms } from "../../state/room-changes.ts";
import { roomName, shownUnread } from "../../state/room-text.ts";
import { goTo, roomHref } from "../../state/route.ts";
import { shownName } from "../../state/user-names.ts";
import { matching } from "../../text/matching.ts";
import { closeDialog, Dialog } from "../../ui/dialog.tsx";
import { isComposing } from "../../ui/keyboard.ts";
import { optionId } from "../../ui/option-id.ts";
import { Suggestions, type Choice } from "../../ui/suggestions.tsx";

const most = 10;

interface Place {
  readonly id: string;
  readonly username: string;
  readonly display_name: string;
  readonly room?: Room;
}

export function Switcher({ chat }: { chat: Chat }) {
  const typed = useSignal("");
  const chosen = useSignal(0);
  const input = useRef<HTMLInputElement>(null);
  const list = useId();
  useEffect(() => input.current?.focus(), []);
  const others = useSignal<readonly User[]>([]); // whom the server finds
  const open = useSignal<readonly Room[]>([]); // public rooms
  const searching = typed.value !== "";
  useEffect(() => {
    if (searching && open.peek().length === 0) publicRooms().then((found) => (open.value = found), () => undefined); // offline: joined rooms are found
  }, [searching]);
  const ask = async (text: string): Promise<void> => {
    await new Promise((done) => setTimeout(done, 120));
    if (typed.peek() !== text || !text.trim()) return;
    const { items } = await api.searchUsers(text.trim(), most);
    if (typed.peek() === text) others.value = items;
  };
  const choices = useComputed(() => {
    const name = typed.value.trim().toLowerCase().replace(/^[@#]/, "");
    const found = name ? places(chat, name, others.value, open.value) : recent(chat);
    return found.length > 0 || !name || isGuest() || !mayOpenDirect() ? found.map((p) => choiceOf(chat, p)) : [unknown(name)];
  });
  const go = async (index: number): Promise<void> => {
    const c = choices.peek()[index];
    if (!c) return;
    try {
      const room = c.text.startsWith("@") ? (await directRoom(chat, c.text.slice(1))).id : c.text;
      closeDialog();
      goTo(roomHref(room));
    } catch (e) {
      chat.report(errorText(e));
    }
  };
  const key = (e: KeyboardEvent): void => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[e.key];
    const n = choices.peek().length;
    if (isComposing(e) || (!step && e.key !== "Enter") || n === 0) return;
    e.preventDefault();
    if (step) chosen.value = (chosen.peek() + step + n) % n;
    else void go(chosen.peek());
  };
  return (
    <Dialog title={words.goToPlace}>
      <input
        ref={input}
        type="search"
        class="find"
        aria-autocomplete="list"
        aria-controls={list}
        aria-activedescendant={choices.value.length > 0 ? optionId(list, chosen.value) : undefined}
        aria-label={words.findPlace}
        placeholder={words.findPlace}
        onInput={(e) => {
          typed.value = e.currentTarget.value;
          ask(typed.value).catch(() => undefined); // offline: what is known here is found all the same
          chosen.value = 0;
        }}
        onKeyDown={key}
        data-testid="switcher"
      />
      <Suggestions id={list} completer={{ choices, chosen }} take={(i) => void go(i)} />
    </Dialog>
  );
}

function rooms(chat: Chat): Place[] {
  const { store } = chat;
  return store.rooms.joined.value.map((r) => {
    const title = chat.titleOf(r) || words.direct;
    return { id: r.id, username: title, display_name: title, room: r };
  });
}

/** Rooms and people of a name; rooms that the user has not joined, and people whom only the server knows, come last. */
function places(chat: Chat, name: string, others: readonly User[], open: readonly Room[]): Place[] {
  const known = matching([...rooms(chat), ...strangers(chat)], name, most).filter((p) => p.room || !colleaguesOf(chat).get(p.id)?.inactive);
  const { store } = chat;
  const met = new Set([store.myId, ...known.map((p) => p.id), ...withDirect(chat)]);
  const unjoined = open.filter((r) => !r.role && !met.has(r.id)).map((r) => ({ id: r.id, username: r.name, display_name: roomName(r), room: r }));
  return [...known, ...matching(unjoined, name, most), ...others.filter((u) => !met.has(u.id))].filter((p: Place) => p.room || (mayOpenDirect() && (!isGuest() || others.some((u) => u.id === p.id)))).slice(0, most);
}

/** The people with whom there is a direct room. */
function withDirect({ store }: Chat): string[] {
  const direct = store.rooms.joined.value.filter((r) => r.direct).map((r) => store.others(r.id));
  return direct.filter((d) => d.length === 1).flat();
}

/** People who are known here, and with whom there is no direct room yet. */
function strangers(chat: Chat): Place[] {
  const { store } = chat;
  const met = new Set([store.myId, ...withDirect(chat)]);
  return store.people.users.keys.filter((id) => !met.has(id)).map((id) => store.people.users.peek(id)!);
}

/** The rooms that one is most likely to want: with something unread, and then those where something was said last. */
function recent(chat: Chat): Place[] {
  const others = rooms(chat).filter((p) => p.id !== chat.rooms.open.value);
  const rank = ({ room: r }: Place): string => (chat.roomPreferences.countsOf(r!).unread > 0 ? "1" : "0") + (r!.last?.id ?? "");
  return others.sort((a, b) => (rank(a) < rank(b) ? 1 : -1)).slice(0, most);
}

function choiceOf(chat: Chat, { id, username, display_name, room: r }: Place): Choice {
  const { store } = chat;
  const user = r ? (r.direct ? (store.others(id)[0] ?? id) : "") : id;
  const unread = r ? chat.roomPreferences.countsOf(r).unread : 0;
  const note = !r ? `@${username}` : !r.role ? words.notJoined : unread > 0 ? words.unread(shownUnread(unread), r.mentions > 0) : "";
  return { key: id, sign: user ? "" : "#", user, label: shownName({ display_name, username }), note, text: r ? id : `@${username}` };
}

/** Somebody of this name may exist all the same. */
function unknown(name: string): Choice {
  return { key: "@", sign: "@", user: "", label: words.messagePerson(name), note: "", text: `@${name}` };
}
