import { expect, test } from "vitest";
import { detailsOf, objectOf } from "../../src/features/admin/audit-details.ts";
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

test("emoji and networks are shown, and ids are not", () => {
  const objects = [["revoke_invite", "01ABC"], ["set_emoji", "latte"], ["remove_ban", "203.0.113.0/24"]] as const;
  expect(objects.map(([action, object]) => objectOf({ action, object }))).toEqual(["", ":latte:", "203.0.113.0/24"]);
});

test("German tells an invitation's state from its button", () => {
  expect(de.revoked).not.toBe(de.revoke);
});
