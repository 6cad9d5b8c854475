// Shows what one can do with a message, and its times: on the row that is pointed at or has the focus; where people
// touch the screen, on the one that they press.

import type { Chat } from "../../state/chat.ts";
import { touch } from "../../ui/keyboard.ts";
import { labelRow } from "./row-label.ts";
import { fillTimes } from "./row-times.ts";
import type { Selection } from "./selection.ts";

const works = "a, button, audio, video, [data-user]"; // it does something of its own

export function activateRow(e: Event, selection: Selection, chat: Chat, timeline: string): void {
  const at = e.target as Element;
  const row = at.closest<HTMLElement>(".row");
  if (!row || (e.type === "mouseover" && !selection.moved(e as MouseEvent))) return;
  fillTimes(row);
  if (e.type === "focusin" && at === row) labelRow(row, chat, timeline);
  const key = row.dataset["key"]!;
  if (!touch.matches) selection.set(key);
  else if ((e.type === "click" || e.type === "keydown") && !at.closest(works)) selection.set(key);
}
