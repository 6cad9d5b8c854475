import { locale } from "../i18n/words.ts";

const units = ["byte", "kilobyte", "megabyte", "gigabyte", "terabyte"];

/** A number of bytes for people, such as 1.4 MB. */
export function fileSize(bytes: number): string {
  let unit = 0;
  for (; bytes >= 1000 && unit < units.length - 1; unit++) bytes /= 1024;
  const options = { style: "unit", unit: units[unit]!, unitDisplay: unit > 0 ? "short" : "long", maximumFractionDigits: 1 } as const;
  return new Intl.NumberFormat(locale, options).format(bytes);
}
