// What a composer does besides plain typing: completion, mentions, pasted links and emphasis. This chunk loads once a
// composer is drawn.

import { toggleEmphasis, type Emphasis } from "../../markdown/emphasis.ts";
import { pasteLinks } from "../../markdown/pasted-links.ts";
import type { Chat } from "../../state/chat.ts";
import type { Replacement } from "../../text/completion.ts";
import { mac, replaceText } from "../../ui/keyboard.ts";
import { Completer } from "./completer.ts";
import { MemberFinder } from "./mentions.ts";

export { Suggestions } from "../../ui/suggestions.tsx";

const shortcuts: Readonly<Record<string, Emphasis>> = { b: "bold", i: "italic" };

export class Assistant {
  readonly members: MemberFinder;
  readonly completer: Completer;
  private pastesPlain = false;

  constructor(
    chat: Chat,
    room: string,
    private readonly input: { readonly current: HTMLTextAreaElement | null },
  ) {
    this.members = new MemberFinder(chat, room);
    this.completer = new Completer(chat, room, this.members);
  }

  private get text(): string {
    return this.input.current?.value ?? "";
  }

  private get caret(): number {
    return this.input.current?.selectionStart ?? 0;
  }

  /** Runs after the text has changed. */
  async typed(): Promise<void> {
    const { text } = this;
    const named = await this.completer.named(text, this.caret).catch(() => null);
    if (this.text !== text) return;
    if (named) this.put(named);
    else await this.look();
  }

  look(): Promise<void> {
    return this.completer.look(this.text, this.caret);
  }

  readonly take = (index: number): void => this.put(this.completer.take(index, this.text, this.caret));

  /** Reports whether it has used a key. */
  key(e: KeyboardEvent): boolean {
    const command = (mac ? e.metaKey && !e.ctrlKey : e.ctrlKey && !e.metaKey) && !e.altKey;
    // A layout without Latin letters has its shortcuts on the keys of the US layout.
    const letter = (/^[ -~]$/.test(e.key) ? e.key : e.code.replace("Key", "")).toLowerCase();
    this.pastesPlain = e.shiftKey && (e.ctrlKey || e.metaKey) && letter === "v";
    const emphasis = command && !e.shiftKey && shortcuts[letter];
    if (!emphasis) return this.completer.isOpen && this.completing(e);
    this.put(toggleEmphasis(this.text, this.caret, this.input.current!.selectionEnd, emphasis));
    this.completer.close();
    return true;
  }

  /** Takes over a paste that has links. */
  paste(e: ClipboardEvent): void {
    const data = e.clipboardData;
    const plain = this.pastesPlain;
    this.pastesPlain = false;
    if (plain || !data) return;
    const change = pasteLinks(this.text, this.caret, this.input.current!.selectionEnd, data.getData("text/plain"), data.getData("text/html"));
    if (!change) return;
    e.preventDefault();
    this.put(change);
  }

  private completing(e: KeyboardEvent): boolean {
    const { completer } = this;
    if (e.key === "ArrowDown") completer.move(1);
    else if (e.key === "ArrowUp") completer.move(-1);
    else if (e.key === "Enter" && completer.isTyped(completer.chosen.peek())) return false;
    else if ((e.key === "Enter" || e.key === "Tab") && !e.shiftKey) this.take(completer.chosen.peek());
    else if (e.key === "Escape") completer.dismiss();
    else return false;
    return true;
  }

  private put(change: Replacement | null): void {
    const input = this.input.current;
    if (!change || !input) return;
    replaceText(input, change);
    if (change.select) input.setSelectionRange(...change.select);
  }
}
