import type { Signal } from "@preact/signals";
import type { CallConnection } from "./connection.ts";
import type { Roster } from "./roster.ts";

/** What the views of a call share. */
export interface ActiveCall {
  room: string;
  line: CallConnection;
  roster: Roster;
  /** Whether the large view shows. It is undefined until the user or the first video decides. */
  expanded: Signal<boolean | undefined>;
  /** Whether the user waits for an answer to a direct call. */
  calling: Signal<boolean>;
  /** Whether the user is alone in a direct call that somebody had answered. */
  deserted: Signal<boolean>;
  hangUp(): void;
  joinAgain(muted: boolean): void;
}

export interface CallProps {
  call: ActiveCall;
}
