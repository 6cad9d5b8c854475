import { useSignal } from "@preact/signals";
import type { Track } from "livekit-client";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import type { CallProps } from "./active-call.ts";
import type { Peer } from "./peers.ts";
import { chosen } from "./preferences.ts";

/** Lists the devices. Browsers reveal them only after a permission, so a new capture lists them again. */
export function useDevices({ call }: CallProps): MediaDeviceInfo[] | undefined {
  const devices = useSignal<MediaDeviceInfo[] | undefined>(undefined);
  useEffect(() => {
    const list = async (): Promise<void> => void (devices.value = (await navigator.mediaDevices?.enumerateDevices().catch(() => [])) ?? []);
    void list();
    navigator.mediaDevices?.addEventListener("devicechange", list);
    return () => navigator.mediaDevices?.removeEventListener("devicechange", list);
  }, [call.line.capture.captured.value]);
  return devices.value;
}

function useAttached<E extends HTMLMediaElement>(track: Track | null | undefined) {
  const ref = useRef<E>(null);
  useLayoutEffect(() => {
    const element = ref.current!;
    track?.attach(element);
    return () => void track?.detach(element);
  }, [track]);
  return ref;
}

/** Plays everybody on the chosen speaker, or on the default one while that is unplugged. */
export function Voices({ call }: CallProps) {
  const sink = useDevices({ call })?.find((d) => d.kind === "audiooutput" && d.deviceId === chosen.speaker.value)?.deviceId ?? "";
  return <div hidden>{call.line.peers.value.flatMap((p) => p.audio.map((track) => <Voice key={track.sid} user={p.id} track={track} sink={sink} />))}</div>;
}

function Voice({ user, track, sink }: { user: string; track: Track; sink: string }) {
  const ref = useAttached<HTMLAudioElement>(track);
  useEffect(() => void ref.current?.setSinkId?.(sink).catch(() => undefined), [sink]); // it keeps its speaker
  return <audio ref={ref} data-user={user} />;
}

export function Video({ call, peer, source }: CallProps & { peer: Peer; source: "camera" | "screen_share" }) {
  const ref = useAttached<HTMLVideoElement>(peer[source]);
  useLayoutEffect(() => call.line.viewVideoOf(peer.id), [peer.id]);
  const mirrored = peer.isLocal && peer.camera?.mediaStreamTrack.getSettings().facingMode !== "environment";
  return <video ref={ref} class={mirrored ? "mirrored" : undefined} data-user={peer.id} data-source={source} muted playsInline aria-hidden="true" />;
}
