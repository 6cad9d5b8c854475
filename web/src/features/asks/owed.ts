// The asks that wait for the user's answer.
//
// The activity lists them. A new one joins without a request, because @room concerns everybody at once. Each counts
// as a view of its detail, so that an answer on another device, a decision or a deletion reaches it.

import { askOf, type Message, type Poll, type ServerAskReminded } from "@klatch/client";
import { effect, signal, untracked } from "@preact/signals";
import { owedAsks } from "../../state/asks.ts";
import type { Chat } from "../../state/chat.ts";
import { mayAsk, MessageDetails, type Detail } from "../../state/message-details.ts";
import { alertAgain } from "./reminder.ts";

const maxOwed = 50;
/** A list of the activity may be older than an ask that has arrived within this time. */
const newFor = 60_000;

interface Owed {
  message: Message;
  detail: Detail<Poll>;
  /** When its event arrived, by performance.now. Absent if only the activity has listed it. */
  arrivedAt?: number | undefined;
}

const rank = ({ message }: Owed): string => `${askOf(message)?.urgent ? 1 : 0}${message.id}`;

export class OwedAsks {
  private readonly all = signal<readonly Owed[]>([]);

  /** The ids of the last asks that were owed. An edit opens them again. */
  private settled: string[] = [];

  constructor(private readonly chat: Chat) {
    effect(() => {
      const left = this.all.value.filter((o) => this.isOwed(o));
      untracked(() => this.keep(left));
    });
    chat.client.on("poll_results", (n) => n.closed && this.keep(this.all.peek().filter((o) => o.message.id !== n.id)));
    chat.client.on("message_edited", ({ id, body, edited_at }) => {
      if (this.find(id)) this.keep(this.all.peek().map((o) => (o.message.id === id ? { ...o, message: { ...o.message, body, edited_at } } : o)));
      else if (this.settled.includes(id)) chat.activity.peek()?.invalidate();
    });
  }

  arrived(m: Message): void {
    if (mayAsk(m, this.chat.store) && !this.find(m.id)) this.keep([...this.all.peek(), this.entryOf(m, performance.now())]);
  }

  /** Takes the list of the activity. */
  replace(listed: readonly Message[]): void {
    const isNew = (o: Owed): boolean => performance.now() - (o.arrivedAt ?? -Infinity) < newFor;
    const recent = this.all.peek().filter((o) => isNew(o) && !listed.some(({ id }) => id === o.message.id));
    this.keep([...recent, ...listed.map((m) => this.newerOf(m))]);
  }

  remind({ id, at }: ServerAskReminded): void {
    const owed = this.find(id);
    if (owed) alertAgain(this.chat, owed.message, Date.parse(at)).catch(console.warn);
  }

  private find(id: string): Owed | undefined {
    return this.all.peek().find((o) => o.message.id === id);
  }

  /** Returns the entry of a listed message. An edit may have overtaken the list. */
  private newerOf(listed: Message): Owed {
    const known = this.find(listed.id);
    return known && (known.message.edited_at ?? "") >= (listed.edited_at ?? "") ? known : this.entryOf(listed, known?.arrivedAt);
  }

  private entryOf(message: Message, arrivedAt: number | undefined): Owed {
    return { message, arrivedAt, detail: this.chat.client.core.part(MessageDetails).get(message, "/poll") as Detail<Poll> };
  }

  private isOwed({ message, detail }: Owed): boolean {
    const { store, blocked, phase } = this.chat;
    const poll = detail.result.value;
    const mayAnswer = phase.value !== "out" && !blocked.value.has(message.user) && store.rooms.get(message.room)?.role !== "";
    return mayAnswer && (poll === undefined || (poll !== null && (poll.owed === true || detail.edited)));
  }

  private keep(entries: readonly Owed[]): void {
    const before = this.all.peek();
    const now = [...entries].sort((a, b) => (rank(a) < rank(b) ? 1 : -1)).slice(0, maxOwed);
    if (now.length === before.length && now.every((o, i) => o === before[i])) return;
    for (const { detail } of now) detail.views++;
    for (const { detail } of before) detail.views--;
    this.settled = [...this.settled, ...before.map((o) => o.message.id).filter((id) => !now.some((o) => o.message.id === id))].slice(-maxOwed);
    owedAsks.value = now.map((o) => o.message);
    this.all.value = now;
    // The server lists only so many, so it may have more.
    if (now.length === 0 && before.some((o) => o.arrivedAt === undefined)) this.chat.activity.peek()?.invalidate();
  }
}
