import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../../i18n/in-call/words.ts";
import { useChat } from "../../../state/context.ts";
import type { CallProps } from "./active-call.ts";
import type { Peer } from "./peers.ts";
import { pushToTalk } from "./preferences.ts";

const announceEvery = 3000;
const largeCall = 12; // arrivals and departures would drown the speaker

/** Says who has come and gone: one person by name, and several by the new total. */
export function describeChange(before: readonly Peer[], now: readonly Peer[], nameOf: (id: string) => string): string {
  const onlyIn = (a: readonly Peer[], b: readonly Peer[]): string[] => a.filter((p) => !p.isBlocked && !b.some((q) => q.id === p.id)).map((p) => nameOf(p.id));
  if (now.length > largeCall) return "";
  const changes = [...onlyIn(now, before).map(words.peerJoined), ...onlyIn(before, now).map(words.peerLeft)];
  return changes.length > 1 ? words.peerCount(now.length) : (changes[0] ?? "");
}

/** Tells screen readers what a shortcut has changed, and who comes and goes. It never announces speakers. */
export function Announcer({ call: { line } }: CallProps) {
  const { names } = useChat();
  const news = useSignal("");
  useEffect(() => {
    let before: readonly Peer[] | undefined;
    const timer = setInterval(() => {
      if (line.status.peek() !== "connected") return;
      const now = line.peers.peek();
      news.value = before ? describeChange(before, now, (id) => names.titleOf(id)) : words.peerCount(now.length);
      before = now;
    }, announceEvery);
    return () => clearInterval(timer);
  }, []);
  const { microphone, camera } = line.capture.turnedOn;
  return (
    <div class="hidden">
      <p role="status">{news.value}</p>
      <p role="status">{!pushToTalk.value && (microphone.value ? words.microphoneOn : words.microphoneOff)}</p>
      <p role="status">{camera.value ? words.cameraOn : words.cameraOff}</p>
    </div>
  );
}
