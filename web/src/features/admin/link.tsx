// The sidebar's way into the administration area: a small chunk of its own.

import { words } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { isStaff, knownRights, mayOnServer } from "../../state/rights.ts";
import { shownUnread } from "../../state/room-text.ts";
import { home } from "../../state/route.ts";
import { Icon } from "../../ui/lazy-icon.tsx";
import { useOpenReports } from "./open-reports.ts";

export const adminHref = (section: string): string => `#/admin/${section}`;

/** Where the user was before the administration area. */
export let cameFrom = home;

/** Leads to the reports while some are open. The moderators of rooms see it only then. */
export function AdminLink() {
  const { count } = useOpenReports(useChat());
  const admin = mayOnServer("administer") || knownRights.value[""]?.factor_missing; // the area then names the remedy
  const staff = admin || isStaff();
  if (!staff && count === 0) return null;
  const label = admin ? words.administration : staff ? words.moderationLink : words.reportsLink;
  return (
    <a href={adminHref(count > 0 || !admin ? "reports" : "overview")} class="icon-button" title={label} data-testid="admin-link" onClick={() => (cameFrom = location.hash || home)}>
      <Icon name={staff ? "shield" : "flag"} />
      <span class="hidden">{label}</span>
      <ReportsBadge count={count} />
    </a>
  );
}

export function ReportsBadge({ count }: { count: number }) {
  if (count === 0) return null;
  return (
    <span class="badge named" role="img" aria-label={words.openReports(count)} data-testid="reports-badge">
      {shownUnread(count)}
    </span>
  );
}
