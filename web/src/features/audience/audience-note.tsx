// Says above a composer which outsiders read its room: the web, or else guests. It leaves bots to the member list,
// because most rooms have a webhook's.

import { words } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { can, isGuest, knownRights } from "../../state/rights.ts";
import { Icon } from "../../ui/lazy-icon.tsx";
import { addStyles } from "../../ui/styles.ts";
import { publicRoomLink } from "../publish/public-link.ts";
import css from "./audience-note.css?inline";

addStyles(css);

export function AudienceNote({ room }: { room: string }) {
  const chat = useChat();
  if (chat.store.rooms.get(room)?.published_from) {
    return (
      <p class="audience-note" data-testid="published">
        <Icon name="globe" />
        <span>
          {words.publishedNote} <a href={publicRoomLink(chat, room)} target="_blank" rel="noopener">{words.publicPage}</a>
        </span>
      </p>
    );
  }
  const guests = knownRights.value[room]?.guests ?? 0;
  const hasOtherGuests = guests > Number(isGuest());
  if (!hasOtherGuests || !(can(room, "post") || can(room, "reply"))) return null;
  return (
    <p class="audience-note" data-testid="guests">
      <Icon name="eye" />
      {words.guestsNote(guests)}
    </p>
  );
}
