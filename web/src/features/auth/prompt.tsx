// A dialog that interrupts a request. It opens above any other dialog, whose form keeps what was typed.

import { render, type ComponentChildren } from "preact";
import { words } from "../../i18n/lazy-words.ts";
import { addLayer } from "../../state/layers.ts";
import { IconButton } from "../../ui/icon.tsx";
import { addStyles } from "../../ui/styles.ts";
import css from "./factors.css?inline";

addStyles(css);

let prompts = 0;

/** Resolves with the value that the content passes to `done`, or with undefined if the user closes the dialog. */
export function prompt<T>(title: string, content: (done: (value?: T) => void) => ComponentChildren): Promise<T | undefined> {
  return new Promise((resolve) => {
    const id = `prompt-${++prompts}`;
    const dialog = Object.assign(document.createElement("dialog"), { className: "prompt" });
    const done = (value?: T): void => {
      if (!dialog.isConnected) return;
      removeLayer();
      dialog.close();
      render(null, dialog);
      dialog.remove();
      resolve(value);
    };
    const removeLayer = addLayer(done);
    dialog.setAttribute("aria-labelledby", id);
    dialog.addEventListener("close", () => done());
    document.body.prepend(dialog); // whoever looks for the open dialog finds the top one
    render(
      <div class="dialog">
        <header>
          <h2 id={id}>{title}</h2>
          <IconButton name="close" label={words.close} onClick={() => done()} />
        </header>
        {content(done)}
      </div>,
      dialog,
    );
    dialog.showModal();
    (dialog.querySelector<HTMLElement>("[data-first]") ?? dialog.querySelector("input"))?.focus();
  });
}
