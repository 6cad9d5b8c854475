// What shows while it is not known who is here.

import { words } from "../../i18n/words.ts";
import { useChat } from "../../state/context.ts";
import { Brand, CommunityLogo } from "../../ui/brand.tsx";

export function Starting() {
  return (
    <main class="account" aria-busy="true">
      <div class="starting">
        <CommunityLogo />
        <p class="hidden">{words.starting}</p>
      </div>
    </main>
  );
}

export function Unreachable() {
  const chat = useChat();
  return (
    <main class="account">
      <div class="card" role="alert">
        <div class="brand">
          <Brand />
        </div>
        <p class="intro">{words.unreachable}</p>
        <button type="button" class="primary" onClick={() => (chat.phase.peek() === "in" ? location.reload() : void chat.restore())}>
          {words.tryAgain}
        </button>
      </div>
    </main>
  );
}
