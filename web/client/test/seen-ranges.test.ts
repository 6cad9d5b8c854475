import { expect, test } from "vitest";
import { advanced, contains, joined } from "../src/state/seen-ranges.ts";

const ranges = (...pairs: string[]) => pairs.map(([after, through]) => ({ after: after!, through: through!, count: 0 }));

test("ranges that touch are joined, and a gap stays", () => {
  expect(joined(ranges("fh", "bd", "ab", "bc", "gi"))).toEqual(ranges("ad", "fi"));
  expect([..."abcdefg"].filter((id) => contains(ranges("ac", "ef"), id)).join("")).toBe("bcf");
});

test("a marker passes only the range that it has reached", () => {
  expect([..."abcdefz"].map((marker) => advanced(marker, ranges("bd", "fh"))).join("")).toBe("adddehz");
});
