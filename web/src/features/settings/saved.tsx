import { useSignal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { words } from "../../i18n/lazy-words.ts";

/** A form that stays, and says when it is done. */
export function Saved({ children }: { children: (done: () => void) => ComponentChildren }) {
  const said = useSignal("");
  const done = (): void => void (said.value = words.saved);
  return (
    <div onInput={() => (said.value = "")}>
      {children(done)}
      <p class="saved" role="status">
        {said.value}
      </p>
    </div>
  );
}
