// The person whom a dialog of moderation is about.

import type { User } from "@klatch/client";
import { shownName } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";

export type Target = Pick<User, "id" | "username" | "display_name">;

/** On the page it has the username too: a spammer may have copied another's display name. */
export const nameOf = (user: Target): string => (import.meta.env.WIDGET ? isolated(shownName(user)) : shownName(user) === user.username ? isolated(`@${user.username}`) : `${isolated(shownName(user))} (${isolated(`@${user.username}`)})`);
