// Finds out why a call or a device does not work. Each cause has a sentence with its remedy in i18n/in-call.

import { hasCode, type Call } from "@klatch/client";

export type Input = "microphone" | "camera" | "screen_share";
export type InputCause = "denied" | "system" | "policy" | "missing" | "occupied" | "insecure" | "unpublished";
type ConnectionCause = "offline" | "off" | "session" | "script" | "unsupported" | "websocket" | "server" | "sockets" | "media" | "lost" | "replaced";

/** Why a call has ended, or why the user can or cannot speak. */
export type Cause = NonNullable<Call["reason"]> | ConnectionCause | "ended" | "declined" | "prompt" | "unanswered" | "quiet" | "crowded" | "allowed";

export type Problem = { cause: Cause; input?: undefined } | { cause: InputCause; input: Input };

interface Policy {
  allowsFeature(name: string): boolean;
}

/** Returns the page's Permissions-Policy. A browser that hides it reports its refusals as the user's. */
export function pagePolicy(): Policy | undefined {
  const { permissionsPolicy, featurePolicy } = document as { permissionsPolicy?: Policy; featurePolicy?: Policy };
  return permissionsPolicy ?? featurePolicy;
}

/** Returns why it is no use asking for an input. */
export function obstacleTo(input: Input): InputCause | undefined {
  if (!navigator.mediaDevices) return "insecure";
  return pagePolicy()?.allowsFeature(input === "screen_share" ? "display-capture" : input) === false ? "policy" : undefined;
}

/** Explains an error of getUserMedia or getDisplayMedia. */
export function causeOfCapture(error: unknown): InputCause {
  const { name, message } = error as Error;
  if (name === "NotFoundError" || name === "OverconstrainedError") return "missing";
  if (name !== "NotAllowedError" && name !== "SecurityError") return "occupied";
  return /system/i.test(message) ? "system" : "denied";
}

/** Explains an error of GET /rooms/{room}/call. */
export function causeOfRequest(error: unknown): Cause {
  if (hasCode(error, "not_found") || hasCode(error, "forbidden")) return "forbidden";
  if (hasCode(error, "unauthorized")) return "session";
  return hasCode(error, "conflict") ? "off" : "offline";
}

/** The smallest WrappedJoinRequest that LiveKit validates: empty client_info and connection_settings. */
const emptyJoinRequest = "EgQKABIA";

/** Explains a failed WebSocket, whose status browsers hide, by the same request without an upgrade. */
export async function causeOfSocket(url: string): Promise<Cause> {
  const request = fetch(`${url}/rtc/v1/validate?join_request=${emptyJoinRequest}`, { cache: "no-store", signal: AbortSignal.timeout(10_000) });
  const causes: Record<number, Cause> = { 200: "websocket", 403: "forbidden", 429: "sockets", 502: "server" };
  return causes[await request.then((response) => response.status, () => 0)] ?? "offline";
}
