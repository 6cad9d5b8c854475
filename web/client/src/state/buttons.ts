// Buttons are part of a message's data. internal/features/interactions/buttons.go reads them alike.

import type { Message, User } from "../protocol/types.ts";

/** A button of a bot's message. It sends its `value` to the bot, or opens its `url`. */
export type Button = { label: string; style?: "primary" | "danger" } & ({ value: string; url?: undefined } | { url: string; value?: undefined });

type Data = { klatch?: { buttons?: unknown; stale_when?: unknown } | null } | null | undefined;

const maxButtons = 25;

function isButton(element: unknown): element is Button {
  const { label, value, url } = (element ?? {}) as Record<string, unknown>;
  return typeof label === "string" && (url ? typeof url === "string" && /^https?:\/\//i.test(url) : typeof value === "string");
}

/** Returns the buttons to show with a message. Stored messages may have any data, so only valid buttons of bots count. */
export function buttonsOf(m: Pick<Message, "data" | "system" | "stream" | "deleted">, author: Pick<User, "bot"> | undefined): Button[] {
  const all = (m.data as Data)?.klatch?.buttons;
  if (!Array.isArray(all) || !(m.system || author?.bot) || m.deleted || m.stream === "open") return [];
  return all.slice(0, maxButtons).filter(isButton);
}

/** Returns a message's data with these buttons in place of its own. */
export function withButtons(buttons: readonly Button[], data?: unknown): object {
  if (typeof (data ?? {}) !== "object" || Array.isArray(data)) throw new TypeError("the data of a message with buttons must be an object");
  return { ...(data as Data), klatch: { ...(data as Data)?.klatch, buttons } };
}

/** A post or an edit that may set buttons. */
export type WithButtons<T> = T & {
  /** Only for bots. An empty list removes them, and so does new `data` without `buttons`. */
  buttons?: readonly Button[];
};

/** Moves the buttons of a post or an edit into its data, which defaults to the present one. New data keeps the present `stale_when`, unless it has its own. */
export function packButtons<T extends { data?: unknown }>({ buttons, ...rest }: WithButtons<T>, present?: unknown): T {
  const change = rest as unknown as T;
  if (!buttons) return change;
  const data = withButtons(buttons, change.data === undefined ? present : change.data) as { klatch: object };
  const rule = (present as Data)?.klatch?.stale_when;
  if (rule) data.klatch = { stale_when: rule, ...data.klatch };
  return { ...change, data };
}
