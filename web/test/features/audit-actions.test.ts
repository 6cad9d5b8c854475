import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { words } from "../../src/i18n/admin/words.ts";

// Their AuditAs keeps them out of the log, or names another action.
const unlogged = ["post_message", "change_message", "remove_room_ban", "check_calls", "trust_newcomers", "purge_newcomers"];

test("the audit log has words for every change by an administrator", () => {
  const { paths } = JSON.parse(readFileSync(`${import.meta.dirname}/../../../docs/openapi.json`, "utf8")) as { paths: Record<string, Record<string, { operationId: string }>> };
  const actions = Object.entries(paths)
    .filter(([path]) => path.startsWith("/admin/"))
    .flatMap(([, methods]) => ["post", "put", "patch", "delete"].flatMap((m) => methods[m]?.operationId ?? []))
    .map((id) => id.replace(/^admin/, "").replace(/\B[A-Z]/g, "_$&").toLowerCase());
  expect(actions).toContain("set_categories");
  expect(actions.filter((a) => !(a in words.actions) && !unlogged.includes(a))).toEqual([]);
});
