// What the pane shows without a room: a chunk of its own.

import { words } from "../../i18n/lazy-words.ts";
import { communityName } from "../../state/community.ts";
import { useChat } from "../../state/context.ts";
import { isGuest, mayCreateRoom, mayOpenDirect } from "../../state/rights.ts";
import { isolated } from "../../text/isolate.ts";
import { messageSomeone } from "../people/open-dialog.tsx";
import { browseRooms, makeRoom } from "./open-dialog.tsx";

export function Welcome() {
  const chat = useChat();
  return (
    <div class="empty" data-testid="welcome">
      <Cups />
      <h1>{words.welcome(isolated(communityName() || "…"))}</h1>
      <p>{isGuest() ? words.guestWelcome : words.welcomeText}</p>
      <div class="actions">
        {mayCreateRoom() && (
          <button type="button" class="primary" onClick={() => makeRoom(chat)}>
            {words.makeRoom}
          </button>
        )}
        {!isGuest() && <button type="button" onClick={() => browseRooms(chat)}>{words.browseRooms}</button>}
        {mayOpenDirect() && (
          <button type="button" onClick={() => messageSomeone(chat)}>
            {words.messageSomeone}
          </button>
        )}
      </div>
    </div>
  );
}

/** Two cups on a table: a talk over coffee. */
function Cups() {
  return (
    <svg class="cups" viewBox="0 0 96 56" aria-hidden="true">
      <path class="steam" d="M24 4c-4 5 4 7 0 12M34 2c-4 5 4 7 0 12M64 8c-4 5 4 7 0 12M74 6c-4 5 4 7 0 12" />
      <path class="cup" d="M12 22h34v12a13 13 0 0 1-13 13h-8a13 13 0 0 1-13-13z" />
      <path class="cup other" d="M52 26h34v10a12 12 0 0 1-12 12H64a12 12 0 0 1-12-12z" />
      <path class="line" d="M12 26h-3a6 6 0 0 0 0 12h4M86 30h3a5.500 5.500 0 0 1 0 11h-4M4 53h88" />
    </svg>
  );
}
