import { locale } from "../../i18n/words.ts";
import { durationText } from "../moderation/duration.ts";

export const day = 86_400;
export const year = 365 * day;

/** Returns a retention period exactly, such as "90 days" or "2 years". */
export function periodText(seconds: number): string {
  const [unit, size] = seconds % year === 0 ? ["year", year] : ["day", day];
  return seconds % size === 0 ? (seconds / size).toLocaleString(locale, { style: "unit", unit, unitDisplay: "long" }) : durationText(seconds);
}
