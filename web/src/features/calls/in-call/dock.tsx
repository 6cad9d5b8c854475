// The strip above the page while the user is in a call. The page shrinks by its height, so it covers nothing.

import { useSignalEffect } from "@preact/signals";
import { useRef } from "preact/hooks";
import { words } from "../../../i18n/in-call/words.ts";
import { words as common } from "../../../i18n/words.ts";
import type { Chat } from "../../../state/chat.ts";
import { useChat } from "../../../state/context.ts";
import { roomHref, route } from "../../../state/route.ts";
import { isolated } from "../../../text/isolate.ts";
import { IconButton } from "../../../ui/icon.tsx";
import { addStyles } from "../../../ui/styles.ts";
import type { ActiveCall, CallProps } from "./active-call.ts";
import { Announcer } from "./announcer.tsx";
import { Controls } from "./controls.tsx";
import css from "./dock.css?inline";
import { CallIcon } from "./icons.tsx";
import { Voices } from "./media.tsx";
import { foremost } from "./peers.ts";
import { pagePolicy, type Problem } from "./problems.ts";
import { Stage } from "./stage.tsx";
import { Tile } from "./tile.tsx";

addStyles(css);

const maxFaces = 4;

/** Joining again does not help with these. */
const permanent: readonly Problem["cause"][] = ["forbidden", "archived", "off", "script", "unsupported", "quiet"];

export function CallDock({ call }: CallProps) {
  const { line, expanded } = call;
  const live = line.status.value !== "failed";
  const large = live && expanded.value;
  useSignalEffect(() => {
    const at = route.value;
    const inRoom = at.kind === "room" && at.room === call.room;
    const hasVideo = line.peers.value.some((p) => (p.isLocal ? p.camera : inRoom && (p.camera !== undefined || p.screen_share !== undefined)));
    if (hasVideo) expanded.value ??= true;
  });
  return (
    <section class={large ? "call-dock large" : "call-dock"} tabIndex={-1} aria-label={words.yourCall} data-testid="call-dock" data-status={line.status.value}>
      <div class="call-strip">
        <Heading call={call} />
        {live && !large && <Faces call={call} />}
        {live ? <Controls call={call} /> : <Afterwards call={call} />}
      </div>
      <Notices call={call} />
      {large && <Stage call={call} />}
      <Voices call={call} />
      {live && <Announcer call={call} />}
    </section>
  );
}

function Heading({ call }: CallProps) {
  const chat = useChat();
  const room = chat.store.rooms.get(call.room);
  const title = useRef(""); // outlasts a deleted room
  if (room) title.current = chat.titleOf(room) || common.direct;
  return (
    <>
      <span class="call-sign">
        <CallIcon name={call.line.isOver.value ? "hangUp" : "speaking"} />
      </span>
      <div class="who">
        <a href={roomHref(call.room)} data-testid="call-room"><bdi>{title.current}</bdi></a>
        <span role="status" data-testid="call-status">{statusText(chat, call, title.current)}</span>
      </div>
    </>
  );
}

function statusText(chat: Chat, { line, calling }: ActiveCall, title: string): string {
  const status = line.status.value;
  if (status !== "connected") return words.callStatus[status];
  if (calling.value) return words.calling(isolated(title));
  const presenter = line.peers.value.find((p) => p.screen_share !== undefined);
  if (presenter) return presenter.isLocal ? words.youShare : words.peerShares(isolated(chat.names.titleOf(presenter.id)));
  return line.peers.value.length > 1 ? words.callStatus.connected : words.onlyYou;
}

function Faces({ call }: CallProps) {
  const peers = call.line.peers.value;
  return (
    <ul class="call-peers">
      {foremost(peers, maxFaces).map((peer) => <Tile key={peer.id} call={call} peer={peer} small />)}
      {peers.length > maxFaces && <li dir="ltr">+{peers.length - maxFaces}</li>}
    </ul>
  );
}

function Afterwards({ call }: CallProps) {
  const { cause } = call.line.problem.value!;
  const label = cause === "replaced" ? words.continueHere : common.tryAgain;
  return (
    <>
      {!permanent.includes(cause) && <button type="button" data-testid="call-retry" onClick={() => call.joinAgain(call.line.endedMuted)}>{label}</button>}
      <IconButton name="close" label={common.close} onClick={call.hangUp} />
    </>
  );
}

function explain({ input, cause }: Problem): string {
  if (!input) return words.causes[cause] ?? words.causes.forbidden; // a newer server may have more reasons
  const text = `${words.inputFailed[input]} ${words.inputCauses[cause]}`;
  return cause === "denied" && !pagePolicy() ? `${text} ${words.perhapsPolicy}` : text;
}

function Notices({ call: { line, deserted } }: CallProps) {
  const problem = line.problem.value;
  const live = !line.isOver.value;
  return (
    <div role="alert">
      {problem && (
        <div class="call-notice" data-testid="call-problem" data-cause={problem.cause}>
          <p>{explain(problem)}</p>
          {live && line.maySpeak.value && <IconButton name="close" label={common.close} onClick={() => (line.problem.value = undefined)} />}
        </div>
      )}
      {deserted.value && (
        <div class="call-notice" data-testid="call-deserted">
          <p>{words.deserted}</p>
        </div>
      )}
      {live && line.autoplayBlocked.value && (
        <div class="call-notice">
          <p>{words.autoplayBlocked}</p>
          <button type="button" class="primary" data-testid="call-play" onClick={() => line.startPlayback()}>{words.startPlayback}</button>
        </div>
      )}
    </div>
  );
}
