// Bans from the whole server.

import type { User } from "@klatch/client";
import { errorText } from "../../state/error-text.ts";
import { isStaff, mayOnServer } from "../../state/rights.ts";
import { toast } from "../../ui/toast.tsx";

/** Reports whether the user may ban another from the server, or lift their ban. Moderators cannot do that to the staff or to bots. */
export const mayBan = (user: User): boolean => mayOnServer("administer") || (isStaff() && !user.bot && user.role !== "admin" && user.role !== "moderator");

/** Asks for how long to ban a user. The dialog has the words of the administration area. */
export function banFromServer(user: User): void {
  const words = import("../../i18n/admin/words.ts").then((m) => m.loadAdminWords());
  Promise.all([import("../admin/ban-dialog.ts"), words])
    .then(([{ banUser }]) => banUser(user))
    .catch((e: unknown) => toast(errorText(e)));
}
