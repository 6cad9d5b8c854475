// Says at the beginning of a room's history why there is nothing older: a chunk of its own.

import { words } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { periodText } from "./period.ts";
import { useRetention } from "./use-retention.ts";

export function RetentionNote({ room }: { room: string }) {
  const keep = useRetention(useChat(), room)?.keep_s;
  return keep ? <span data-retention>{words.keptFor(periodText(keep))}</span> : null;
}
