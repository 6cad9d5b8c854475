import { words } from "../../../i18n/in-call/words.ts";
import { useChat } from "../../../state/context.ts";
import { Avatar } from "../../../ui/avatar.tsx";
import { Icon } from "../../../ui/lazy-icon.tsx";
import type { CallProps } from "./active-call.ts";
import { CallIcon } from "./icons.tsx";
import { Video } from "./media.tsx";
import type { Peer } from "./peers.ts";

export function Face({ id }: { id: string }) {
  const chat = useChat();
  return <Avatar id={id} name={chat.names.nameOf(id)} picture={chat.blocked.value.has(id) ? undefined : chat.store.people.users.get(id)?.avatar} />;
}

/** Shows by its shape whether a participant is blocked, muted or speaking. */
export function Mark({ peer }: { peer: Peer }) {
  if (peer.isBlocked) return <Icon name="ban" label={words.blockedPeer} />;
  if (peer.muted) return <CallIcon name="microphoneOff" label={words.microphoneOff} />;
  return peer.speaking ? <CallIcon name="speaking" label={words.speaking} /> : null;
}

/** A participant in the large view, or as a small face in the dock. */
export function Tile({ call, peer, small }: CallProps & { peer: Peer; small?: boolean }) {
  const name = useChat().names.titleOf(peer.id);
  return (
    <li class={small ? "call-face" : "call-tile"} title={small ? name : undefined} data-testid="call-tile" data-user={peer.id} data-speaking={String(peer.speaking)} data-muted={String(peer.muted)}>
      <Face id={peer.id} />
      {!small && peer.camera !== undefined && <Video call={call} peer={peer} source="camera" />}
      <span class="call-label">
        <bdi class={small ? "hidden" : undefined}>{name}</bdi>
        <Mark peer={peer} />
      </span>
    </li>
  );
}
