// Words the messages that report an event, in the reader's language. Only the server can set their `event`.

import type { Message } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import type { BaseChat } from "../../state/base-chat.ts";
import { useChat } from "../../state/context.ts";
import { isolated } from "../../text/isolate.ts";
import { clockTime } from "../../text/time.ts";
import { Icon } from "../../ui/lazy-icon.tsx";
import { callSlots } from "../calls/slot.ts";

/** Returns a duration in its two largest units, such as "1 hr 5 min". */
function duration(seconds: number): string {
  const parts = seconds < 3600 ? { minute: seconds / 60, second: seconds % 60 } : { hour: seconds / 3600, minute: (seconds / 60) % 60 };
  return Object.entries(parts).filter(([, n]) => n >= 1).map(([unit, n]) => Math.floor(n).toLocaleString(words.lang, { style: "unit", unit })).join(" ");
}

const outcomeOf = (m: Message) => (m.data as { klatch?: { missed?: boolean; declined?: boolean; seconds?: number } } | undefined)?.klatch ?? {};

function callText(m: Message, caller: string, own: boolean): string {
  const { missed, declined, seconds = 0 } = outcomeOf(m);
  if (missed && !declined && !own) return words.calling.missedFrom(caller);
  const start = own ? words.calling.youStarted : words.calling.started(caller);
  const end = declined ? words.calling.declined : missed ? words.calling.noAnswer : duration(seconds);
  return end ? `${start} · ${end}` : start;
}

/** Returns the sentence for some lines of one event. An event of a later version keeps its body. */
export function eventText({ names, lookup, store }: BaseChat, lines: readonly Message[]): string {
  const m = lines[0]!;
  const nameOf = (user: string): string => isolated(names.titleOf(user));
  const list = (all: string[]): string => new Intl.ListFormat(words.lang).format(new Set(all));
  if (m.event === "call") {
    void lookup.user(m.user);
    return callText(m, nameOf(m.user), m.user === store.myId);
  }
  if (m.event === "arrival") return words.arrived(list(lines.map((line) => nameOf(line.user))), lines.length);
  if (m.event !== "added") return lines.map((line) => line.body).join(" ");
  const added = list(lines.map(({ mentions: [user = ""] = [], body }) => {
    void lookup.user(user);
    return store.people.users.get(user) ? nameOf(user) : isolated(/@\S+/.exec(body)?.[0] ?? ""); // a restored room has no mentions
  }));
  return m.system ? words.wereAdded(added) : words.addedPeople(nameOf(m.user), added);
}

export function EventText({ lines }: { lines: readonly Message[] }) {
  const call = lines.find((m) => m.event === "call");
  return (
    <>
      <Icon name={call ? "phone" : "users"} />
      <span data-testid={call && "call-line"}>
        {eventText(useChat(), lines)}
        {call && (outcomeOf(call).missed ? ` · ${clockTime(call.at)}` : " ")}
        {!import.meta.env.WIDGET && call && callSlots.value?.line(call)}
      </span>
    </>
  );
}
