// The types of the protocol: the server's, from generated.ts, and a few shorter names.

import type * as wire from "./generated.ts";

export type * from "./generated.ts";

/** The fields of a room that are the same for every member. */
export type RoomFacts = Omit<wire.ServerRoomUpdated, "type">;
/** A user's presence. */
export type Status = NonNullable<wire.Member["status"]>;
export type Page = wire.MessagePage;
/** Numbers of unread messages. */
export type Counts = Pick<wire.Room, "unread" | "mentions">;
export type Ready = wire.ServerReady;

/** An event: a frame that the server sends without a request. */
export type Notice = Exclude<wire.ServerFrame, { type: "ack" | "error" | "pong" | "first_room" }>;

/** A frame that the client sends. The connection adds `ref`. */
export type Frame = wire.ClientFrame;

/** The fields of an ack that the client reads. */
export type Ack = Partial<Pick<wire.AckPost, "id" | "at">>;
