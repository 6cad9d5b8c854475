// Says above a composer that its room is published.

import { words } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { Icon } from "../../ui/lazy-icon.tsx";
import { addStyles } from "../../ui/styles.ts";
import { publicRoomLink } from "./public-link.ts";
import css from "./published-note.css?inline";

addStyles(css);

export function PublishedNote({ room }: { room: string }) {
  return (
    <p class="published-note" data-testid="published">
      <Icon name="globe" />
      <span>
        {words.publishedNote} <a href={publicRoomLink(useChat(), room)} target="_blank" rel="noopener">{words.publicPage}</a>
      </span>
    </p>
  );
}
