import { expect, test } from "vitest";
import { toCsv } from "../src/text/csv.ts";

test("a name stays text in a spreadsheet", () => {
  const rows = [["=1+1", " @x", 'a "b", c\nd', "Zoë"]];
  expect(toCsv(rows)).toBe(`\ufeff"'=1+1","' @x","a ""b"", c\nd","Zoë"\r\n`);
});
