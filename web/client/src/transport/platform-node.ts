// platform.ts for Node.js. Its own WebSocket waits without a limit for the response to a close frame, and cannot be
// terminated, so a dead connection would keep the process alive. ws gives up after 30 seconds.

import NodeWebSocket from "ws";

export function createWebSocket(url: string, protocol: string): unknown {
  const socket = new NodeWebSocket(url, [protocol]);
  socket.onerror = () => undefined; // ws throws an error that has no listener; a close event follows it
  return socket;
}

export const uploadSource = async (file: Blob): Promise<unknown> => Buffer.from(await file.arrayBuffer());
