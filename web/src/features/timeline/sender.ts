import type { Message, User } from "@klatch/client";
import { contained } from "../../text/isolate.ts";

/** Returns the name that a webhook's tool gave itself, or "". Anybody can write such data, so only that of bots counts. */
export function senderOf({ data }: Message, author: Pick<User, "bot"> | undefined): string {
  const sender = (data as { klatch?: { sender?: unknown } | null } | null | undefined)?.klatch?.sender;
  return author?.bot && typeof sender === "string" ? contained(sender.slice(0, 80)).trim() : "";
}
