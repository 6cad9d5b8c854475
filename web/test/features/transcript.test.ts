// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { periodOf } from "../../src/features/admin/period.ts";
import { transcriptPath } from "../../src/features/admin/transcript.ts";

test.each([
  ["UTC", "2026-03-29", "2026-03-29T00:00:00", "2026-03-30T00:00:00"],
  ["Europe/Berlin", "2026-03-29", "2026-03-28T23:00:00", "2026-03-29T22:00:00"], // 23 hours
  ["Asia/Kathmandu", "2026-12-31", "2026-12-30T18:15:00", "2026-12-31T18:15:00"],
  ["Pacific/Kiritimati", "2026-06-01", "2026-05-31T10:00:00", "2026-06-01T10:00:00"],
  ["Pacific/Pago_Pago", "2026-06-01", "2026-06-01T11:00:00", "2026-06-02T11:00:00"],
  ["America/Sao_Paulo", "2018-11-04", "2018-11-04T03:00:00", "2018-11-05T02:00:00"], // no midnight
  ["America/Havana", "2023-11-05", "2023-11-05T04:00:00", "2023-11-06T05:00:00"], // two midnights
])("in %s, the period of %s is the whole day", (zone, day, since, until) => {
  expect(periodOf(day, day, zone)).toEqual({ since: `${since}.000Z`, until: `${until}.000Z` });
});

const queryOf = async (values: Record<string, string>) => Object.fromEntries(new URL(await transcriptPath({ time_zone: "UTC", ...values }), "http://localhost").searchParams);

test("the request has only what was filled in", async () => {
  expect(await queryOf({ user: "@bob", room: "", since: "", until: "" })).toEqual({ user: "bob", time_zone: "UTC" });
  expect(await queryOf({ user: "\n\tU", room: "\n\tR", until: "2026-01-31", time_zone: "Asia/Tokyo" })).toEqual({
    user: "U",
    room: "R",
    until: "2026-01-31T15:00:00.000Z",
    time_zone: "Asia/Tokyo",
  });
});

test.each([
  [{ user: "", room: "" }, "user"],
  [{ since: "2026-02-02", until: "2026-02-01" }, "until"],
  [{ since: "0026-02-02" }, "since"],
  [{ until: "20266-02-02" }, "until"],
])("%j is refused at the field %s", async (values, field) => {
  await expect(queryOf(values)).rejects.toMatchObject({ fields: [{ field }] });
});
