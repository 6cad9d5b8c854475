// platform.ts for Node.js, which has a global WebSocket only from version 22.

import NodeWebSocket from "ws";

export function createWebSocket(url: string, protocol: string): unknown {
  const socket = new (globalThis.WebSocket ?? NodeWebSocket)(url, [protocol]);
  socket.onerror = () => undefined; // ws throws an error that has no listener; a close event follows it
  return socket;
}

export const uploadSource = async (file: Blob): Promise<unknown> => Buffer.from(await file.arrayBuffer());
