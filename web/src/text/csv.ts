/** A spreadsheet would run a cell that begins with one of these as a formula. */
const formulaStart = /^\s*[=+\-@]|^[\t\r]/;

const cell = (text: string): string => `"${formulaStart.test(text) ? "'" : ""}${text.replaceAll('"', '""')}"`;

/** Returns rows in the format of RFC 4180. The byte order mark makes Excel read them as UTF-8. */
export const toCsv = (rows: readonly (readonly string[])[]): string => `\ufeff${rows.map((row) => `${row.map(cell).join()}\r\n`).join("")}`;
