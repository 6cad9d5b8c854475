// The test call: what this browser finds out on its way to LiveKit. It needs no microphone.

import type { CallFinding } from "@klatch/client";
import type { AdminWords } from "../../i18n/admin/en.ts";
import { base } from "../../offline/base-path.ts";
import { joinQuery, probe, type Probe, type Route } from "./call-probe.ts";
import { probeTurn } from "./turn-probe.ts";

type Check = keyof AdminWords["calls"]["checks"];
type Problem = keyof AdminWords["calls"]["problems"];

export type Finding = Omit<CallFinding, "check"> & { check: Check };

const finding = (check: Check, problem: Problem | false, value = ""): Finding => (problem ? { check, value, status: "failed", problem } : { check, value, status: "ok" });

export async function testCall(cancelled: AbortSignal): Promise<Finding[]> {
  const server = `${location.origin}${base}api/v1/admin/calls/test`;
  const url = `${server}/rtc/v1`;
  const validation = await fetch(`${url}/validate${joinQuery}`, { signal: cancelled, cache: "no-store" });
  const forbidden = forbiddenDevices(validation.headers.get("Permissions-Policy") ?? "").join(", ");
  const page = [finding("https", !isSecureContext && "no_https", location.origin), finding("policy", !!forbidden && "policy", forbidden)];
  if (!validation.ok) return [...page, finding("signalling", "not_admitted", `HTTP ${validation.status}`)];
  if (typeof RTCPeerConnection !== "function") return [...page, finding("media", "no_webrtc")];
  const decided = new AbortController();
  cancelled.addEventListener("abort", () => decided.abort());
  const by = (route: Route): Promise<Probe> => probe(url, route, decided.signal);
  const any = by("any");
  const [udp, tcp] = await Promise.all([by("udp"), by("tcp")]).finally(() => decided.abort());
  const findings = [...page, ...diagnose(udp, tcp, await any)];
  if (cancelled.aborted || udp.advertised.length === 0) return findings;
  const { servers, works } = await probeTurn(server, cancelled);
  return servers.length > 0 ? [...findings, finding("turn", !works && "turn_failed", servers.join(", "))] : findings;
}

/** Only Chromium reports the page's policy. In other browsers the header of another response stands for it. */
export function forbiddenDevices(header: string): string[] {
  const policy = (document as { featurePolicy?: { allowsFeature(name: string): boolean; features(): string[] } }).featurePolicy;
  return ["microphone", "camera", "display-capture"].filter((name) => {
    if (policy?.features().includes(name) && !policy.allowsFeature(name)) return true;
    const rule = header.split(",").find((r) => r.trim().startsWith(`${name}=`));
    return rule !== undefined && !rule.split(/[=() ;]/).some((allowed) => ["*", "self", `"${location.origin}"`].includes(allowed));
  });
}

export function diagnose(udp: Probe, tcp: Probe, any: Probe): Finding[] {
  const stages = [udp.stage, tcp.stage];
  if (stages.every((s) => s === "start")) return [finding("signalling", "no_websocket")];
  if (stages.some((s) => s === "start" || s === "socket")) return [finding("signalling", "not_admitted")];
  const signalling = finding("signalling", false);
  if (!stages.includes("media")) {
    return [signalling, finding("media", any.stage === "media" && !any.reached ? "wrong_address" : "no_response", [...udp.advertised, ...tcp.advertised].join(", "))];
  }
  const port = (check: Check, p: Probe, problem: Problem): Finding => finding(check, p.stage !== "media" && problem, p.reached ?? p.advertised.join(", "));
  return [signalling, port("udp", udp, "udp_blocked"), port("tcp", tcp, tcp.advertised.length > 0 ? "tcp_blocked" : "no_tcp")];
}
