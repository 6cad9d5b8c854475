// A React app with the widget in a Radix dialog. The test calls `show`, which renders it again with a new token function.
// `showDrawer` puts the widget into a Vaul drawer instead.

import * as Dialog from "@radix-ui/react-dialog";
import { flushSync } from "react-dom";
import { createRoot } from "react-dom/client";
import { Drawer } from "vaul";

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

const drawer = (
  <Drawer.Root>
    <Drawer.Trigger>Help</Drawer.Trigger>
    <Drawer.Portal>
      <Drawer.Overlay style={{ position: "fixed", inset: 0 }} />
      <Drawer.Content id="drawer" style={{ position: "fixed", inset: "auto 0 0" }} aria-describedby={undefined}>
        <Drawer.Title>Support</Drawer.Title>
        <klatch-chat id="a" room="key:bike" token-url="/token" style={{ height: 350 }} />
      </Drawer.Content>
    </Drawer.Portal>
  </Drawer.Root>
);

const root = createRoot(document.querySelector("main")!);
Object.assign(window, { show: (user: string) => flushSync(() => root.render(<App user={user} />)), showDrawer: () => root.render(drawer) });
