// Wires the parts of a call, and takes them apart when the user leaves.

import { effect, signal, untracked } from "@preact/signals";
import { render } from "preact";
import { loadCallWords } from "../../../i18n/in-call/words.ts";
import { ownName } from "../../../offline/base-path.ts";
import type { Chat } from "../../../state/chat.ts";
import { ChatContext } from "../../../state/context.ts";
import { http } from "../../../state/http.ts";
import { saveInterrupted } from "../reload.ts";
import { playOnce } from "../tones.ts";
import type { ActiveCall } from "./active-call.ts";
import { CallConnection, type Status } from "./connection.ts";
import { awaitPreviousCall, followDirectCall, reportLeaving } from "./direct.ts";
import { CallDock } from "./dock.tsx";
import { followKeys } from "./keys.ts";
import { Roster } from "./roster.ts";
import { holdWakeLock } from "./wake-lock.ts";

interface Options extends Pick<ActiveCall, "room" | "hangUp" | "joinAgain"> {
  muted: boolean;
  previous: string | undefined;
  left: AbortSignal;
  onStatus(status: Status): void;
}

export async function startCall(chat: Chat, { room, muted, previous, left, onStatus, hangUp, joinAgain }: Options): Promise<void> {
  const me = chat.store.myId;
  const isSignedIn = (): boolean => chat.phase.value === "in" && chat.store.me.value?.id === me;
  await loadCallWords();
  if (left.aborted) return;
  if (!isSignedIn()) return hangUp();
  const roster = new Roster(chat, room);
  const line = new CallConnection(`${http.url}api/v1/rooms/${room}/call`, roster.readCall, chat.blocked, previous);
  const direct = chat.store.rooms.peek(room)?.direct;
  const call: ActiveCall = { room, line, roster, hangUp, joinAgain, expanded: signal(), calling: signal(false), deserted: signal(false) };
  const live = new AbortController(); // also ends at a failure, which the dock outlasts
  const stops = [
    line.status.subscribe(onStatus),
    line.status.subscribe((status) => status === "failed" && live.abort()),
    effect(() => void (isSignedIn() || untracked(hangUp))),
    line.arrivals.subscribe((count) => count > 0 && playOnce("arrival")),
    roster.followPeers(line.peers),
    followDirectCall(chat, call),
    yieldToOtherTabs(call),
    mountDock(chat, call),
  ];
  left.addEventListener("abort", () => {
    if (direct && isSignedIn()) reportLeaving(call);
    live.abort();
    line.close();
    stops.forEach((stop) => stop());
  });
  const interrupt = (): void => {
    if (line.previous !== undefined) saveInterrupted({ user: me, room, muted: !line.capture.turnedOn.microphone.peek(), previous: line.previous });
    line.close(); // first, so that this does not count as pressing Leave
    hangUp();
  };
  followKeys(call, live.signal);
  holdWakeLock(live.signal);
  window.addEventListener("beforeunload", (e) => e.preventDefault(), { signal: live.signal });
  window.addEventListener("pagehide", interrupt, { signal: live.signal });
  await line.start(muted, direct ? awaitPreviousCall(call) : undefined);
}

/** LiveKit cannot tell a tab without signalling that another has replaced it, and it would take the call back. */
function yieldToOtherTabs({ room, line }: ActiveCall): () => void {
  const tabs = new BroadcastChannel(ownName(`klatch.call.${room}`));
  tabs.onmessage = () => line.status.peek() === "reconnecting" && line.endWith("replaced");
  tabs.postMessage(null);
  return () => tabs.close();
}

/** The dock has a root of its own above the page's, so that no navigation interrupts its audio. */
function mountDock(chat: Chat, call: ActiveCall): () => void {
  const root = document.createElement("div");
  document.body.prepend(root);
  document.body.classList.add("in-call");
  render(
    <ChatContext.Provider value={chat}>
      <CallDock call={call} />
    </ChatContext.Provider>,
    root,
  );
  // The controls precede the whole page, so Tab would take long to reach them.
  if (!document.activeElement?.matches("input, textarea")) root.querySelector("section")?.focus();
  return () => {
    if (root.contains(document.activeElement)) document.querySelector<HTMLElement>(".log")?.focus();
    render(null, root);
    root.remove();
    document.body.classList.remove("in-call");
  };
}
