// What shows while it is not known who is here.

import { words } from "../../i18n/words.ts";
import { useChat } from "../../state/context.ts";
import { Logo } from "../../ui/icon.tsx";

export function Starting() {
  return (
    <main class="account" aria-busy="true">
      <div class="starting">
        <Logo />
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
          <Logo />
          <span>{words.name}</span>
        </div>
        <p class="intro">{words.unreachable}</p>
        <button type="button" class="primary" onClick={() => void chat.restore()}>
          {words.tryAgain}
        </button>
      </div>
    </main>
  );
}
