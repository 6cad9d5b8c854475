import type { ClientCore } from "../client-core.ts";
import type { Part } from "../part.ts";
import type { BotAnswer, CommandRequest, Message, MessageVersion } from "../protocol/types.ts";
import { messagePath, roomPath } from "../transport/core-api.ts";
import { newNonce } from "./outbox.ts";

const retryWindow = 600_000; // after that, the same request is a new one

/** A message as the user saw it, or only its ids. */
export type PressedMessage = Pick<Message, "room" | "id"> & Partial<Pick<Message, "body" | "data">>;

type Offer = { klatch?: { buttons?: unknown; stale_when?: unknown } | null };

/**
 * Returns the part of a version whose change makes a press stale, as in internal/features/interactions/stale.go.
 * A retry must keep its nonce although the rest has changed, such as a running total in the text.
 */
function decisivePart(version: MessageVersion, value: string): unknown {
  const { klatch, ...app } = version.data as Offer;
  const pressed = Array.isArray(klatch?.buttons) ? klatch.buttons.filter((b: { value?: unknown } | null) => b?.value === value) : [];
  switch (klatch?.stale_when ?? "data") {
    case "never":
      return null;
    case "button":
      return pressed;
    case "data":
      return [pressed, app];
    default:
      return version;
  }
}

/** Presses buttons and runs commands. A request that repeats one without an answer has its nonce, and so its id. */
export class BotCalls implements Part {
  private readonly unanswered = new Map<string, { nonce: string; at: number }>(); // by request

  constructor(private readonly core: ClientCore) {}

  press({ room, id, body, data }: PressedMessage, value: string): Promise<BotAnswer> {
    const version = typeof body === "string" && data ? { body, data } : undefined;
    return this.call(`${messagePath(room, id)}/press`, { value }, version, version && decisivePart(version, value));
  }

  runCommand(room: string, command: CommandRequest): Promise<BotAnswer> {
    return this.call(`${roomPath(room)}/commands`, command);
  }

  private async call(path: string, body: object, version?: MessageVersion, offer?: unknown): Promise<BotAnswer> {
    const { unanswered } = this;
    const { closed, http } = this.core;
    for (const [key, { at }] of unanswered) if (Date.now() - at > retryWindow) unanswered.delete(key);
    const key = path + JSON.stringify([body, offer]);
    const nonce = unanswered.get(key)?.nonce ?? newNonce();
    unanswered.set(key, { nonce, at: Date.now() });
    const answer = await http.request<BotAnswer>("POST", path, { nonce, ...body, version });
    if (closed.aborted) throw closed.reason; // the next user must not see it
    unanswered.delete(key);
    return answer;
  }

  apply(): void {
    // No event concerns a request.
  }

  clear(): void {
    this.unanswered.clear();
  }
}
