// A form's control that suggests things, such as rooms or people, while the user types.
//
// Its value has a line for the typed text, and one with the id of each choice. `readPicker` takes that apart.

import { useSignal } from "@preact/signals";
import { useRef } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import type { ControlProps } from "../../ui/field.tsx";
import { Icon } from "../../ui/icon.tsx";
import { isComposing } from "../../ui/keyboard.ts";
import { optionId } from "../../ui/option-id.ts";
import { Suggestions, type Choice } from "../../ui/suggestions.tsx";

const mostShown = 6;
const typingPause = 120;
const chosenMark = "\t"; // begins the line of a choice; the typed text is trimmed

/** Returns what a picker's value holds: the text that is still typed, and the ids of the choices. */
export function readPicker(value = ""): { typed: string; ids: string[] } {
  const lines = value.split("\n");
  const typed = lines.find((line) => !line.startsWith(chosenMark)) ?? "";
  const ids = lines.filter((line) => line.startsWith(chosenMark)).map((line) => line.trim());
  return { typed, ids };
}

interface PickerProps {
  /** Returns suggestions, the best first; at least `count` if there are so many. A choice's key is its id, and its text shows once it is chosen. */
  find: (text: string, count: number) => Promise<Choice[]>;
  placeholder: string;
  several: boolean;
  initial: { id: string; label: string }[];
  control: ControlProps;
}

export function Picker({ find, placeholder, several, initial, control }: PickerProps) {
  const picked = useSignal(initial);
  const found = useSignal<Choice[]>([]);
  const active = useSignal(0);
  const input = useRef<HTMLInputElement>(null);
  const turn = useRef(0);
  const answered = useRef(0); // the turn whose suggestions show
  const list = `${control.id}-found`;

  const suggest = async (): Promise<void> => {
    const mine = ++turn.current;
    await new Promise((done) => setTimeout(done, typingPause));
    if (mine !== turn.current || !input.current) return;
    const all = await find(input.current.value.trim(), mostShown + picked.peek().length).catch(() => []); // offline: sending says so
    // A list that opens after the user has moved on would shift the form under their pointer.
    if (mine !== turn.current || input.current !== document.activeElement) return;
    answered.current = mine;
    active.value = 0;
    found.value = all.filter((c) => !picked.peek().some(({ id }) => id === c.key)).slice(0, mostShown);
  };
  const take = (index: number): void => {
    const choice = found.peek()[index]!;
    input.current!.value = "";
    input.current!.dispatchEvent(new Event("input", { bubbles: true })); // the form drops its error, and `type` a single choice
    turn.current++;
    picked.value = [...picked.peek(), { id: choice.key, label: choice.text }];
    found.value = [];
  };
  const drop = (id: string): void => {
    picked.value = picked.peek().filter((p) => p.id !== id);
    input.current?.focus();
  };
  const type = (): void => {
    if (!several) picked.value = [];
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
  const expanded = found.value.length > 0;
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
        placeholder={placeholder}
        aria-autocomplete="list"
        aria-expanded={expanded}
        aria-controls={list}
        aria-activedescendant={expanded ? optionId(list, active.value) : undefined}
        onInput={type}
        onClick={() => void suggest()}
        onKeyDown={key}
      />
      <Suggestions id={list} completer={{ choices: found, chosen: active }} take={take} />
      {picked.value.length > 0 && (
        <ul class="chosen-rooms" data-testid="chosen-rooms">
          {picked.value.map(({ id, label }) => (
            <li key={id}>
              <input type="hidden" name={control.name} value={chosenMark + id} />
              <bdi>{label}</bdi>
              <button type="button" class="icon-button" aria-label={words.removeMember(label)} onClick={() => drop(id)}>
                <Icon name="close" />
              </button>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
