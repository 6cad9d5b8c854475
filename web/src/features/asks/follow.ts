import { askOf } from "@klatch/client";
import { effect } from "@preact/signals";
import { askDrafts, owedAsks } from "../../state/asks.ts";
import type { Chat } from "../../state/chat.ts";
import type { OwedAsks } from "./owed.ts";

/** Keeps `owedAsks` current. The code for that loads with the first ask. */
export function followAsks(chat: Chat): void {
  let owed: Promise<OwedAsks> | undefined;
  const use = (action: (owed: OwedAsks) => void): void => {
    owed ??= import("./owed.ts").then(({ OwedAsks }) => new OwedAsks(chat));
    owed.then(action, () => (owed = undefined)); // offline: the next event tries again
  };
  chat.client.on("message", (m) => askOf(m) && use((o) => o.arrived(m)));
  chat.client.on("ask_reminded", (n) => owed && use((o) => o.remind(n)));
  effect(() => {
    const listed = chat.activity.value?.asks.value ?? [];
    if (listed.length > 0 || owedAsks.peek().length > 0) use((o) => o.replace(listed));
  });
  chat.phase.subscribe((phase) => phase === "out" && (askDrafts.value = {}));
}
