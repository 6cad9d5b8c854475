// Says which rules a room has, above its composer.

import type { Room } from "@klatch/client";
import { words } from "../../i18n/lazy-words.ts";
import { can } from "../../state/rights.ts";
import { Icon } from "../../ui/lazy-icon.tsx";
import { durationText } from "./duration.ts";

export function RulesNote({ room: r }: { room: Room }) {
  if (!can(r.id, "post")) return null; // the composer's place says why
  return (
    <p data-testid="rules">
      <Icon name={r.announcement ? "megaphone" : "clock"} />
      {r.announcement ? words.announcementRoom : words.slowModeEvery(durationText(r.slow_mode_s ?? 0))}
    </p>
  );
}
