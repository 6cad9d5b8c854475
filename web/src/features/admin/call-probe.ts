// One connection of a test call. It signals in LiveKit's JSON, without livekit-client, because it must choose
// the candidates: in an ordinary call, a port that works hides one that is closed.

/** "any" also sends the browser's candidates, so that LiveKit can reach it from an address that it does not advertise. */
export type Route = "udp" | "tcp" | "any";

export interface Probe {
  /** How far it got. */
  stage: "start" | "socket" | "answer" | "media";
  /** The advertised addresses of its route, with their ports. */
  advertised: string[];
  /** The advertised address that has responded. */
  reached?: string | undefined;
}

/** A WrappedJoinRequest of livekit_rtc.proto, with only the protocol's version, 16. */
export const joinQuery = "?join_request=EgQKAhgQ";

const signalTimeout = 20_000;
const mediaTimeout = 10_000;

const withPort = (host: string, port: string | number): string => (host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`);

export async function probe(url: string, route: Route, cancelled: AbortSignal): Promise<Probe> {
  const result: Probe = { stage: "start", advertised: [] };
  const peer = new RTCPeerConnection();
  const socket = new WebSocket(url.replace(/^http/, "ws") + joinQuery);
  const send = (message: object): void => void (socket.readyState === WebSocket.OPEN && socket.send(JSON.stringify(message)));
  let end = (): void => {};
  const ended = new Promise<void>((resolve) => (end = resolve));
  let timer = setTimeout(end, signalTimeout);

  /** Notes a candidate (RFC 8839, 5.1), and reports whether it belongs to the route. */
  const admit = (candidate: string): boolean => {
    const [, , protocol, , host, port] = candidate.split(" ");
    if (!host || !port || (route !== "any" && protocol?.toLowerCase() !== route)) return false;
    result.advertised = [...new Set([...result.advertised, withPort(host, port)])];
    return true;
  };
  const offer = async (): Promise<void> => {
    result.stage = "socket";
    peer.createDataChannel("_reliable");
    const description = await peer.createOffer();
    send({ offer: { type: "offer", sdp: description.sdp } });
    await peer.setLocalDescription(description);
  };
  const candidates: RTCIceCandidateInit[] = []; // they may precede the answer
  const receive = async (text: string): Promise<void> => {
    const { answer, trickle } = JSON.parse(text) as { answer?: { sdp: string }; trickle?: { candidateInit?: string } };
    if (trickle?.candidateInit) candidates.push(JSON.parse(trickle.candidateInit) as RTCIceCandidateInit);
    if (answer) {
      await peer.setRemoteDescription({ type: "answer", sdp: answer.sdp.replace(/^a=candidate:.*\r?\n/gm, (line) => (admit(line) ? line : "")) });
      result.stage = "answer";
      clearTimeout(timer);
      timer = setTimeout(end, mediaTimeout);
    }
    for (const { candidate } of peer.remoteDescription ? candidates.splice(0) : []) {
      if (candidate && admit(candidate)) await peer.addIceCandidate({ candidate, sdpMLineIndex: 0 });
    }
  };
  socket.onopen = () => void offer().catch(end);
  socket.onmessage = ({ data }) => void (typeof data === "string" && receive(data).catch(end)); // binary until the offer
  socket.onclose = end;
  peer.onicecandidate = ({ candidate }) => route === "any" && candidate?.candidate && send({ trickle: { candidateInit: JSON.stringify(candidate) } });
  // "any" stays to the end, because an advertised address may respond later than another.
  peer.onconnectionstatechange = () => route !== "any" && peer.connectionState === "connected" && end();
  cancelled.addEventListener("abort", end);
  try {
    await ended;
    return peer.connectionState === "connected" ? { ...result, stage: "media", reached: responder(await peer.getStats()) } : result;
  } finally {
    clearTimeout(timer);
    send({ leave: {} });
    socket.close();
    peer.close();
  }
}

function responder(stats: RTCStatsReport): string | undefined {
  for (const pair of stats.values() as Iterable<RTCIceCandidatePairStats>) {
    if (pair.type !== "candidate-pair" || !(pair.responsesReceived || pair.state === "succeeded")) continue;
    const remote = stats.get(pair.remoteCandidateId) as { candidateType: string; address: string; port: number };
    if (remote.candidateType !== "prflx") return withPort(remote.address, remote.port);
  }
  return undefined;
}
