// The names of those who reacted with an emoji, above its button: a chunk of its own.

import type { ReactionUsers as Reacted } from "@klatch/client";
import { useSignal, useSignalEffect } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import { useChat } from "../../state/context.ts";
import { shownName } from "../../state/user-names.ts";
import { Emoji } from "../../ui/emoji.tsx";

export interface ReactorsProps {
  chip: HTMLElement;
  timeline: string; // its key
}

export function Reactors({ chip, timeline }: ReactorsProps) {
  const { store } = useChat();
  const shown = useSignal<Reacted | undefined>(undefined);
  const box = useRef<HTMLDivElement>(null);
  useSignalEffect(() => {
    const m = store.timeline(timeline).entry(chip.closest<HTMLElement>(".row")?.dataset["key"] ?? "")?.shown.value.message;
    if (!m) return;
    api.reactions(m.room, m.id).then(
      ({ items }) => (shown.value = items.find((r) => r.emoji === chip.dataset["emoji"])),
      () => undefined, // offline: the number is all there is to see
    );
  });
  useLayoutEffect(() => {
    const b = box.current;
    if (b) place(b, chip);
  });
  const r = shown.value;
  if (!r) return null;
  const more = r.count - r.users.length;
  return (
    <div class="reactors" ref={box} data-testid="reactors">
      <span class="sign">
        <Emoji text={r.emoji} />
      </span>
      <ul>
        {r.users.map((u) => (
          <li key={u.id}>
            <bdi>{shownName(u)}</bdi>
          </li>
        ))}
        {more > 0 && <li>{words.andMore(more)}</li>}
      </ul>
    </div>
  );
}

/** Above the button, and within the window. */
function place(box: HTMLElement, chip: HTMLElement): void {
  if (import.meta.env.WIDGET && !box.popover) {
    // Outside the top layer, a host's transform would move it.
    Object.assign(box.style, { inset: "auto", color: "inherit" });
    box.popover = "manual";
    box.showPopover();
  }
  const at = chip.getBoundingClientRect();
  const { width, height } = box.getBoundingClientRect();
  const above = at.top - height - 6;
  box.style.top = `${above > 0 ? above : at.bottom + 6}px`;
  box.style.left = `${Math.max(8, Math.min(at.left, window.innerWidth - width - 8))}px`;
}
