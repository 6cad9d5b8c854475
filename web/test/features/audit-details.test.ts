import type { AuditEntry, User } from "@klatch/client";
import { expect, test } from "vitest";
import { detailsOf } from "../../src/features/admin/audit-details.ts";
import { objectsOf } from "../../src/features/admin/audit-objects.ts";
import { words as de } from "../../src/i18n/admin/de.ts";
import { words } from "../../src/i18n/admin/words.ts";

test("fields and values are in the reader's language", () => {
  const english = { ...words };
  Object.assign(words, de);
  try {
    expect(detailsOf({ action: "change_community", details: { contact: "", create_rooms: "admins" } })).toEqual(["Kontakt", "Wer Räume erstellen darf: Administratoren"]);
    expect(detailsOf({ action: "change_user", details: { role: "user", disabled: "false" } })).toEqual(["Rolle: Mitglied", "Deaktiviert: Nein"]);
    expect(detailsOf({ action: "set_room_rules", details: { announcement: "true", slow_mode_s: "0" } })).toEqual(["Ankündigungsraum: Ja", "Langsamer Modus: Aus"]);
    expect(detailsOf({ action: "add_invite", details: { admin: "false", note: "", uses: "5" } })).toEqual(["Maximale Nutzungen: 5"]);
  } finally {
    Object.assign(words, english);
  }
});

test("what people typed stays as it is, and unknown fields are shown", () => {
  expect(detailsOf({ action: "add_ban", details: { reason: "false", new_field: "x", key: "7" } })).toEqual(["Reason: \u2068false\u2069", "new field: x"]);
});

test("a switch says that it is off", () => {
  expect(detailsOf({ action: "set_link_previews", details: { enabled: "false" } })).toEqual(["On: No"]);
});

const users = [{ id: "A", username: "ann" }, { id: "B", username: "bob" }, { id: "C", username: "deleted-1" }] as User[];
const named = (entry: Partial<AuditEntry>, room = ""): string[] => objectsOf({ id: "", at: "", action: "", ...entry }, users, room);
const id = "01K3ZQ3V9XPT7Q2S7ZQX5M8F4D"; // of August 2025

test("things have their names, and no entry shows an id", () => {
  expect(named({ action: "attach_group", object: id, details: { group: "design" } }, "#tea")).toEqual(["design", "#tea"]);
  expect(named({ action: "delete_group", object: id })).toEqual([]); // as earlier releases stored it
  expect(named({ action: "set_emoji", object: "latte" })).toEqual([":latte:"]);
  expect(named({ action: "remove_ban", object: "203.0.113.0/24" })).toEqual(["203.0.113.0/24"]);
  expect(named({ action: "revoke_invite", object: id, details: { note: "the choir" } })).toEqual(["the choir"]);
  expect(named({ action: "revoke_invite", object: id })).toEqual([expect.stringMatching(/^Created .*2025/)]);
  expect(named({ action: "pin_message", object: id, user: "A" })).toEqual([expect.stringMatching(/^Message from .*2025/), "@ann"]);
});

test("an app at an IP address has that address", () => {
  const grant = { action: "add_grant", user: "A", details: { host: "127.0.0.1", read_only: "false" } };
  expect([named(grant), detailsOf(grant)]).toEqual([["127.0.0.1", "@ann"], []]);
});

test("rooms and people without a name say what they are", () => {
  expect(named({ action: "open_direct_room", user: "A", users: ["A", "B"], room_kind: "direct" })).toEqual(["@ann", "@bob", "Direct message"]);
  expect(named({ action: "delete_room", room_deleted: true }, "#tea")).toEqual(["\u2068#tea\u2069 (deleted)"]);
  expect(named({ action: "remove_member", user: "C", room_deleted: true })).toEqual(["Deleted account", "Deleted room"]);
  expect(named({ action: "remove_member", room_kind: "private" })).toEqual(["Private room"]);
});

test("German tells an invitation's state from its button", () => {
  expect(de.revoked).not.toBe(de.revoke);
});
