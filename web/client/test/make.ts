import type { Message, Ready, Room, User } from "../src/protocol/types.ts";
import { ChatStore } from "../src/state/chat-store.ts";
import { createApi } from "../src/transport/api.ts";

export const me: User = { id: "ME", username: "ada", display_name: "Ada", role: "user", bot: false };

export const at = "2026-01-02T03:04:05.678Z";

export function message(id: string, more: Partial<Message> = {}): Message {
  return { id, room: "R", user: "OTHER", body: `body of ${id}`, at, ...more };
}

export function room(more: Partial<Room> = {}): Room {
  const facts = { id: "R", name: "general", topic: "", private: false, direct: false, members: 2 };
  return { ...facts, role: "member", last: null, unread: 0, mentions: 0, last_read: "", ...more };
}

export function ready(more: Partial<Ready> = {}): Ready {
  const heartbeat = { interval_ms: 25_000, timeout_ms: 20_000 };
  const at = new Date().toISOString();
  return { type: "ready", user: me, node: "N", rooms: [room()], cursor: "c1", resumed: false, heartbeat, max_message: 16_384, at, ...more };
}

export function storeWithRoom(more: Partial<Room> = {}): ChatStore {
  const s = new ChatStore();
  s.apply(ready({ rooms: [room(more)] }));
  return s;
}

export function page(ids: string[], prev: string | null = null, next: string | null = null) {
  return { items: ids.map((id) => message(id)), prev, next };
}

/** REST calls that go to the global fetch, which tests replace. */
export const api = createApi({ url: "http://x" });

/** Like Response.json and structuredClone, which React Native lacks. */
export const json = (body: unknown, init?: ResponseInit): Response => new Response(JSON.stringify(body), init);
export const copy = <T>(value: T): T => value && (JSON.parse(JSON.stringify(value)) as T);

export const ignore = (): void => undefined;
