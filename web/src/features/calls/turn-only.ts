// Keeps the operator's TURN servers, and drops STUN servers. A LiveKit without stun_servers names Google's and
// Twilio's, and a browser needs none to reach a server. livekit-client can only take the whole list or ignore it,
// so the filter wraps RTCPeerConnection.

export const isTurn = (url: string): boolean => /^turns?:/.test(url);

function withoutStun(config: RTCConfiguration = {}): RTCConfiguration {
  const servers = (config.iceServers ?? []).map((server) => ({ ...server, urls: [server.urls].flat().filter(isTurn) }));
  return { ...config, iceServers: servers.filter(({ urls }) => urls.length > 0) };
}

let wrapped: typeof RTCPeerConnection | undefined;

/** Applies the filter to all later connections of this tab. */
export function allowOnlyTurn(): void {
  if (globalThis.RTCPeerConnection === wrapped) return;
  globalThis.RTCPeerConnection = wrapped = new Proxy(RTCPeerConnection, {
    construct(Connection, [config]: [RTCConfiguration?]) {
      const connection = new Connection(withoutStun(config));
      const set = connection.setConfiguration.bind(connection);
      connection.setConfiguration = (next) => set(withoutStun(next));
      return connection;
    },
  });
}
