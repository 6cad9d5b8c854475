import { useSignal } from "@preact/signals";
import { useId } from "preact/hooks";
import { words } from "../i18n/lazy-words.ts";
import { copyText } from "./clipboard.ts";

/** A link or a secret that is shown once, to be given to others. */
export function LinkField({ label, link, until }: { label: string; link: string; until: string }) {
  const id = useId();
  const said = useSignal("");
  const copy = async (): Promise<void> => {
    said.value = (await copyText(link)) ? words.copied : words.notCopied;
  };
  return (
    <div class="field invite">
      <label for={id}>{label}</label>
      <div class="with-button">
        <input id={id} type="text" readOnly value={link} dir="ltr" data-testid="invite-link" onFocus={(e) => e.currentTarget.select()} />
        <button type="button" onClick={() => void copy()}>
          {words.copy}
        </button>
      </div>
      <span class="hint">{until}</span>
      <p class="saved" role="status">
        {said.value}
      </p>
    </div>
  );
}
