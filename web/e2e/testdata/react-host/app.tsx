// A React app with the widget in a Radix dialog. The test calls `show`, which renders it again with a new token function.

import * as Dialog from "@radix-ui/react-dialog";
import { flushSync } from "react-dom";
import { createRoot } from "react-dom/client";

const centred = { position: "fixed", top: "50%", left: "50%", width: 500, transform: "translate(-50%, -50%)" } as const;

function App({ user }: { user: string }) {
  return (
    <Dialog.Root defaultOpen>
      <Dialog.Portal>
        <Dialog.Overlay />
        <Dialog.Content style={centred} aria-describedby={undefined}>
          <Dialog.Title>Support</Dialog.Title>
          <Dialog.Close id="leave">Close</Dialog.Close>
          <klatch-chat id="a" room="key:bike" token={() => fetch(`/token/${user}`)} wording={{ placeholder: `Write as ${user}` }} />
        </Dialog.Content>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

const root = createRoot(document.querySelector("main")!);
Object.assign(window, { show: (user: string) => flushSync(() => root.render(<App user={user} />)) });
