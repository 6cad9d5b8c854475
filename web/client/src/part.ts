import type { Notice } from "./protocol/types.ts";

/** A part of a client that is created at its first use, so that an app can load its code later, or never. */
export interface Part {
  /** Takes each event of the server, after the store. */
  apply(n: Notice): void;
  /** The page may end, or the client is about to close: send what waits. */
  flush?(): void;
  /** The client was closed: forget the user's data. */
  clear(): void;
}
