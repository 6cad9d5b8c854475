// The page of one person in a room, drawn into a document.

import { render } from "preact";
import { act } from "preact/test-utils";
import { vi } from "vitest";
import { me, page, ready, room } from "../../client/test/make.ts";
import { App } from "../../src/features/shell/app.tsx";
import { Chat } from "../../src/state/chat.ts";
import { route } from "../../src/state/route.ts";

export interface Drawn {
  chat: Chat;
  root: HTMLElement;
}

/** Shows a room with some messages; furnish is called before the first drawing. */
export async function draw(ids: string[], furnish: (chat: Chat) => void = () => undefined): Promise<Drawn> {
  vi.stubGlobal("fetch", () => new Promise(() => undefined));
  vi.stubGlobal("WebSocket", class { send() {} close() {} });
  const chat = new Chat(() => undefined);
  const root = document.createElement("div");
  document.body.append(root);
  route.value = { kind: "room", room: "R", message: "" };
  await act(() => {
    chat.store.setMe(me);
    chat.phase.value = "in";
    chat.client.core.receive(ready({ rooms: [room({ name: "general" })] }));
    furnish(chat);
    render(<App chat={chat} />, root);
  });
  await act(() => chat.store.timeline("R").addNewest(page(ids)));
  await act(() => vi.dynamicImportSettled()); // the toolbar
  return { chat, root };
}
