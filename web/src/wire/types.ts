// The types of the wire. generated.ts has the server's; this file adds the page's own names.

import type * as wire from "./generated.ts";

export type * from "./generated.ts";

/** A room as everybody sees it. */
export type RoomFacts = Omit<wire.ServerRoomUpdated, "type">;
export type Status = NonNullable<wire.Member["status"]>;
export type Reactors = wire.ReactionUsers;
export type Page = wire.MessagePage;
export type Ready = wire.ServerReady;

export interface List<T> {
  items: T[];
  next: string | null;
}

/** A frame that the server sends without a request. */
export type Notice = Exclude<wire.ServerFrame, { type: "ack" | "error" | "pong" }>;

/** A frame that the page sends; the connection adds ref. */
export type Frame = wire.ClientFrame;

/** What the page reads of an ack. */
export type Ack = Partial<Pick<wire.AckPost, "id" | "at">>;
export type AckFrame = Ack & Pick<wire.AckPost, "type" | "ref">;
export type ErrorFrame = wire.ServerError;
export type Pong = wire.ServerPong;
