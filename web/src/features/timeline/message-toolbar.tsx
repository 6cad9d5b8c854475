// Shows the actions of the selected message: in a toolbar beside it, or on a touch screen in a sheet at the bottom.

import type { Entry } from "@klatch/client/core";
import { useSignal } from "@preact/signals";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { summary } from "../../markdown/summary.ts";
import { useChat } from "../../state/context.ts";
import { can } from "../../state/rights.ts";
import { closeDialog, Dialog, openDialog } from "../../ui/dialog.tsx";
import { touch } from "../../ui/keyboard.ts";
import { Icon, IconButton } from "../../ui/lazy-icon.tsx";
import { chooseEmoji } from "../emoji/open-dialog.tsx";
import { actionsOn } from "./message-actions.ts";
import type { RowActions } from "./row-actions.ts";
import type { Selection } from "./selection.ts";

export interface ToolsProps {
  entry: Entry;
  act: RowActions;
  selection: Selection;
}

export function Tools(props: ToolsProps) {
  return touch.matches ? <OpenSheet {...props} /> : <Toolbar {...props} />;
}

function Toolbar({ entry, act }: ToolsProps) {
  const chat = useChat();
  const choosing = useSignal(false);
  const ref = useRef<HTMLDivElement>(null);
  const m = entry.shown.value.message;
  useEffect(() => {
    if (choosing.value) ref.current?.querySelector("button")?.focus();
  }, [choosing.value]);
  /** Moves the focus to the row first: the button may be gone afterwards. */
  const fromRow = (run?: () => void): void => {
    ref.current?.closest<HTMLElement>(".row")?.focus();
    choosing.value = false;
    run?.();
  };
  const leave = (e: KeyboardEvent): void => {
    if (e.key !== "Escape" || !choosing.value) return;
    e.stopPropagation();
    fromRow();
  };
  return (
    <div ref={ref} class="tools" role="toolbar" aria-label={words.actions} onKeyDown={leave}>
      {choosing.value ? (
        <QuickReactions react={(emoji) => act.react(m, emoji)} after={fromRow} />
      ) : (
        <>
          {can(m.room, "react") && <IconButton name="smile" label={words.react} onClick={() => (choosing.value = true)} />}
          {actionsOn(chat, m, act).map(({ icon, label, run, opens }) => (
            <IconButton key={icon === "unpin" ? "pin" : icon} name={icon} label={label} onClick={opens ? () => fromRow(run) : run} />
          ))}
        </>
      )}
    </div>
  );
}

/** `after` closes what shows the buttons, and then runs its argument. */
function QuickReactions({ react, after }: { react: (emoji: string) => void; after: (run: () => void) => void }) {
  return (
    <>
      {Object.entries(words.emoji).map(([emoji, label]) => (
        <button key={emoji} type="button" class="icon-button" title={label} aria-label={label} onClick={() => after(() => react(emoji))}>
          {emoji}
        </button>
      ))}
      <IconButton name="plus" label={words.moreEmoji} onClick={() => after(() => chooseEmoji(react))} />
    </>
  );
}

/** The sheet is a dialog outside the row, to which the focus returns. */
function OpenSheet(props: ToolsProps) {
  const ref = useRef<HTMLSpanElement>(null);
  useLayoutEffect(() => {
    ref.current!.closest<HTMLElement>(".row")?.focus({ preventScroll: true });
    openDialog(<Sheet {...props} />);
    props.selection.set("");
  }, []);
  return <span ref={ref} hidden />;
}

function Sheet({ entry, act }: ToolsProps) {
  const chat = useChat();
  const m = entry.shown.value.message;
  useEffect(() => {
    if (m.deleted) closeDialog();
  }, [m.deleted]);
  const after = (run: () => void): void => {
    closeDialog();
    run();
  };
  return (
    <Dialog title={m.system ? words.systemMessage : chat.names.nameOf(m.user)}>
      <div class="sheet" role="group" aria-label={words.actions} data-testid="sheet">
        <p dir="auto">{chat.hides(m) ? words.blockedMessage : chat.withNames(summary(m), m)}</p>
        {can(m.room, "react") && (
          <div class="quick">
            <QuickReactions react={(emoji) => act.react(m, emoji)} after={after} />
          </div>
        )}
        {actionsOn(chat, m, act).map(({ icon, label, run }) => (
          <button key={icon} type="button" onClick={() => after(run)}>
            <Icon name={icon} />
            {label}
          </button>
        ))}
      </div>
    </Dialog>
  );
}
