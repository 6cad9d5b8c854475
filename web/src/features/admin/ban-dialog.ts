// The dialog that bans a person or a network from the server. A person's menu opens it too, outside the area.

import { ServerError, type User } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/dialog-words.ts";
import type { Field, Values } from "../../ui/form.tsx";
import { toast } from "../../ui/toast.tsx";
import { nameOf } from "../moderation/target.ts";
import { ask, change } from "./actions.tsx";
import { day, durations } from "./format.ts";

const terms = (): Field[] => [
  { name: "reason", label: words.reason, hint: words.reasonHint },
  { name: "seconds", label: words.duration, options: [["", words.permanent], ...durations(3600, day, 7 * day, 30 * day)] },
];

function ban(whom: object, { reason, seconds }: Values): Promise<void> {
  return change("POST", "/admin/bans", { ...whom, reason, until: seconds ? new Date(Date.now() + Number(seconds) * 1000) : undefined });
}

export function banUser(user: User): void {
  ask({
    title: words.banAsk(nameOf(user)),
    text: user.role === "admin" ? words.invitationsEnd : words.banText,
    fields: terms(),
    submit: words.ban,
    then: async (values) => {
      await ban({ user: user.id }, values);
      toast(common.userBanned(nameOf(user)));
    },
  });
}

export function banNetwork(): void {
  ask({
    title: words.banNetwork,
    fields: [{ name: "network", label: words.network, hint: words.networkHint, required: true }, ...terms()],
    submit: words.ban,
    then: (values) => ban({ network: values["network"]!.trim() }, values).catch(explain),
  });
}

function explain(e: unknown): never {
  throw e instanceof ServerError && e.fields.some((f) => f.code === "own") ? new Error(words.ownNetwork) : e;
}
