/** The order of names. Unlike an Intl.Collator, this loads no locale data for ASCII, which a start has no time for. */
export const byName = (a: string, b: string): number => a.localeCompare(b);
