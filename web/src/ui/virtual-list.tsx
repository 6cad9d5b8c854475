// A long list of equal rows, of which few stand in the document. Around it is an element with data-scroller.

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { VirtualListController } from "./virtual-list-controller.ts";

export interface VirtualListProps {
  keys: readonly string[];
  /** What stands in a row: one link or button, or something that takes no focus. */
  row: (key: string) => ComponentChildren;
  current?: string;
  /** Whether keys are all there are. */
  whole?: boolean;
  nearEnd?: () => void;
}

const nothing = (): void => undefined;

export function VirtualList({ keys, row, current = "", whole = true, nearEnd = nothing }: VirtualListProps) {
  const list = useRef<HTMLUListElement>(null);
  const controller = useMemo(() => new VirtualListController(), []);
  controller.setRows(keys, current, nearEnd);
  void controller.moves.value;
  useLayoutEffect(() => controller.attach(list.current!), [controller]);
  useLayoutEffect(() => controller.drawn());
  return (
    <ul
      ref={list}
      class="rows"
      style={{ "--rows": keys.length }}
      onFocusIn={(e) => controller.focusIn(e)}
      onFocusOut={() => controller.focusOut()}
      onKeyDown={(e) => controller.key(e)}
    >
      {controller.drawnRows.map((at) => (
        <li key={keys[at]} data-key={keys[at]} style={{ "--at": at }} aria-setsize={whole ? keys.length : -1} aria-posinset={at + 1}>
          {row(keys[at]!)}
        </li>
      ))}
    </ul>
  );
}
