// Turns the days of a form into instants, in a time zone that need not be the browser's.

const dayMs = 86_400_000;

/** Returns the instants of a period from its first and last day, such as "2026-03-29". An empty day leaves that end open. */
export function periodOf(first: string, last: string, zone: string): { since: string; until: string } {
  return {
    since: first && startOfDay(Date.parse(first), zone),
    until: last && startOfDay(Date.parse(last) + dayMs, zone),
  };
}

/**
 * Returns the first second that has a date in a zone. `date` is that date's midnight in UTC.
 * It searches, because some zones skip or repeat midnight when their clocks change.
 */
function startOfDay(date: number, zone: string): string {
  const calendar = new Intl.DateTimeFormat("en-US", { timeZone: zone, year: "numeric", month: "numeric", day: "numeric" });
  const dateAt = (second: number): number => {
    const parts = Object.fromEntries(calendar.formatToParts(second * 1000).map((p) => [p.type, Number(p.value)]));
    return Date.UTC(parts["year"]!, parts["month"]! - 1, parts["day"]);
  };
  let before = (date - dayMs) / 1000;
  let within = (date + dayMs) / 1000;
  while (within - before > 1) {
    const middle = Math.floor((before + within) / 2);
    if (dateAt(middle) < date) before = middle;
    else within = middle;
  }
  return new Date(within * 1000).toISOString();
}
