// Completes names while somebody writes: which choices there are, and which of them is the one.

import type { User } from "@klatch/client";
import { signal } from "@preact/signals";
import { words } from "../../i18n/words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { shownName } from "../../state/user-names.ts";
import { matching, namedAt, wantedAt, type Replacement, type Wanted } from "../../text/completion.ts";
import type { Choice } from "../../ui/suggestions.tsx";

const most = 8;

export class Completer {
  readonly choices = signal<readonly Choice[]>([]);
  readonly chosen = signal(0);
  private wanted: Wanted | null = null;
  private refused = -1; // where completion was sent away
  private turn = 0;

  constructor(
    private readonly chat: Chat,
    private readonly room: string,
  ) {}

  get isOpen(): boolean {
    return this.choices.peek().length > 0;
  }

  /** The text or the caret is another. */
  async look(text: string, caret: number): Promise<void> {
    const turn = ++this.turn;
    const wanted = wantedAt(text, caret);
    if (!wanted || wanted.from !== this.refused) this.refused = -1;
    if (!wanted || this.refused >= 0) return this.show(null, []);
    try {
      const found = wanted.kind === "person" ? await this.people(wanted.typed) : await this.emoji(wanted.typed);
      if (turn === this.turn) this.show(wanted, found);
    } catch {
      if (turn === this.turn) this.show(null, []); // offline: one can write on without it
    }
  }

  private show(wanted: Wanted | null, choices: readonly Choice[]): void {
    this.wanted = wanted;
    this.chosen.value = 0;
    if (choices.length > 0 || this.choices.peek().length > 0) this.choices.value = choices;
  }

  private async people(typed: string): Promise<Choice[]> {
    const { members, moreMembers } = this.chat.store.people;
    if (!members.has(this.room)) await this.chat.members.load(this.room);
    let found: User[] = matching(members.peek(this.room) ?? [], typed, most);
    if (typed && found.length < most && moreMembers.peek(this.room)) {
      const { items } = await api.searchUsers(typed, most, this.room);
      found = [...found, ...items.filter((u) => !found.some((f) => f.id === u.id))];
    }
    const choices: Choice[] = found.map((m) => ({
      key: m.id,
      sign: "",
      user: m.id,
      label: shownName(m),
      note: `@${m.username}`,
      text: `@${m.username} `,
    }));
    if (!this.chat.store.rooms.peek(this.room)?.direct && "room".startsWith(typed)) {
      choices.push({ key: "@room", sign: "", icon: "users", user: "", label: words.everyone, note: "@room", text: "@room " });
    }
    return choices.slice(0, most);
  }

  private async emoji(typed: string): Promise<Choice[]> {
    const { findEmoji } = await import("../emoji/emoji-list.ts");
    return findEmoji(typed, most).map((e) => ({ key: e.char, sign: e.char, user: "", label: `:${e.name}:`, note: "", text: `${e.char} ` }));
  }

  /** Whether a choice is what is typed already. */
  isTyped(index: number): boolean {
    return this.choices.peek()[index]?.text.trim() === `@${this.wanted?.typed}`;
  }

  /** What a choice puts into the text. */
  take(index: number, text: string, caret: number): Replacement | null {
    const choice = this.choices.peek()[index];
    if (!choice || !this.wanted) return null;
    const { from } = this.wanted;
    this.close();
    const after = text[caret] === " " ? caret + 1 : caret;
    return { from, to: after, by: choice.text };
  }

  /** The emoji for the :name: that has just been closed. */
  async named(text: string, caret: number): Promise<Replacement | null> {
    const found = namedAt(text, caret);
    if (!found) return null;
    const { emojiNamed } = await import("../emoji/emoji-list.ts");
    const emoji = emojiNamed(found.name);
    return emoji ? { from: found.from, to: caret, by: emoji.char } : null;
  }

  move(step: number): void {
    const n = this.choices.peek().length;
    if (n > 0) this.chosen.value = (this.chosen.peek() + step + n) % n;
  }

  /** Sent away: it stays away until something else is completed. */
  dismiss(): void {
    this.refused = this.wanted?.from ?? -1;
    this.close();
  }

  close(): void {
    this.turn++;
    this.show(null, []);
  }
}
