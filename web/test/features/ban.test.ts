import { expect, test } from "vitest";
import { parseBan } from "../../src/features/auth/ban.ts";

test.each([
  ["this account is banned", { subject: "account" }],
  ["this address is banned: until later: spam", { subject: "address", reason: "until later: spam" }],
  ["this account is banned until 2030-01-02T03:04:05Z", { subject: "account", until: "2030-01-02T03:04:05Z" }],
  ["this account is banned until 2030-01-02T03:04:05+01:00: a: b", { subject: "account", until: "2030-01-02T03:04:05+01:00", reason: "a: b" }],
  ["the account is disabled", undefined],
])("%s", (refusal, want) => expect(parseBan(refusal)).toEqual(want));
