import { locale } from "../../i18n/words.ts";

/** Returns a duration in the largest unit that divides it, such as "5 minutes". */
export function durationText(seconds: number): string {
  const [unit, size] = seconds % 3600 === 0 ? ["hour", 3600] : seconds % 60 === 0 ? ["minute", 60] : ["second", 1];
  return (seconds / size).toLocaleString(locale, { style: "unit", unit, unitDisplay: "long" });
}
