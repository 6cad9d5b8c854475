// The large view: a grid of tiles, or a shared screen with a few tiles beside it.

import { useSignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../../i18n/in-call/words.ts";
import { useChat } from "../../../state/context.ts";
import { isolated } from "../../../text/isolate.ts";
import type { CallProps } from "./active-call.ts";
import { CallIcon } from "./icons.tsx";
import { Video } from "./media.tsx";
import { showParticipants } from "./participants.tsx";
import { foremost } from "./peers.ts";
import { Tile } from "./tile.tsx";

const gap = 8; // between tiles, as in dock.css

export function Stage({ call }: CallProps) {
  const { names } = useChat();
  const ref = useRef<HTMLDivElement>(null);
  const preferred = useSignal("");
  // The user's own screen would show itself endlessly.
  const sharing = call.line.peers.value.filter((p) => !p.isLocal && p.screen_share !== undefined);
  const presenter = sharing.find((p) => p.id === preferred.value) ?? sharing[0];
  useLayoutEffect(() => () => void (document.fullscreenElement?.matches(".call-dock") && document.exitFullscreen().catch(() => undefined)), []);
  return (
    <div class="call-stage" ref={ref}>
      {presenter && (
        <div class="call-shared" onDblClick={() => toggleFullScreen(ref.current!)}>
          <Video key={presenter.id} call={call} peer={presenter} source="screen_share" />
          <div class="call-presenters">
            {sharing.map(({ id }) => {
              const label = words.screenOf(isolated(names.titleOf(id)));
              if (sharing.length === 1) return <span class="call-label">{label}</span>;
              return <button key={id} type="button" class="call-label" aria-pressed={id === presenter.id} onClick={() => (preferred.value = id)}>{label}</button>;
            })}
          </div>
        </div>
      )}
      <Grid call={call} beside={Boolean(presenter)} />
      {(document.fullscreenEnabled || presenter) && (
        <button type="button" class="call-fullscreen" data-testid="call-fullscreen" title={words.fullScreen} aria-label={words.fullScreen} onClick={() => toggleFullScreen(ref.current!)}>
          <CallIcon name="fullscreen" />
        </button>
      )}
    </div>
  );
}

/** Full screen includes the controls, except on an iPhone, which allows it only for a video. */
function toggleFullScreen(stage: HTMLElement): void {
  if (!document.fullscreenEnabled) return stage.querySelector<HTMLVideoElement & { webkitEnterFullscreen?(): void }>("video")?.webkitEnterFullscreen?.();
  (document.fullscreenElement ? document.exitFullscreen() : stage.parentElement!.requestFullscreen()).catch(() => undefined); // the view stays as it is
}

function Grid({ call, beside }: CallProps & { beside: boolean }) {
  const ref = useRef<HTMLUListElement>(null);
  const box = useSignal({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const sizes = new ResizeObserver(([entry]) => (box.value = entry!.contentRect));
    sizes.observe(ref.current!);
    return () => sizes.disconnect();
  }, []);
  const { width, height } = box.value;
  const peers = call.line.peers.value;
  const cells = Math.min(peers.length, beside ? 4 : width < 700 ? 6 : 12);
  const shown = foremost(peers, peers.length > cells ? cells - 1 : cells);
  // The width of a cell for each number of columns.
  const widths = Array.from({ length: cells }, (_, i) => Math.min(width / (i + 1), (height / Math.ceil(cells / (i + 1)) - gap) * (16 / 9) + gap));
  return (
    <ul class="call-grid" ref={ref} style={{ "--cell": `${Math.floor(Math.max(0, ...widths))}px` }}>
      {shown.map((peer) => <Tile key={peer.id} call={call} peer={peer} />)}
      {shown.length < peers.length && (
        <li class="call-tile">
          <button type="button" onClick={() => showParticipants(call)}>{words.morePeers(peers.length - shown.length)}</button>
        </li>
      )}
    </ul>
  );
}
