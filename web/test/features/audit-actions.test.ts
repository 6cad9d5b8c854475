import { readdirSync, readFileSync } from "node:fs";
import { afterEach, expect, test } from "vitest";
import { detailsOf } from "../../src/features/admin/audit-details.ts";
import { words as ar } from "../../src/i18n/admin/ar.ts";
import { words as de } from "../../src/i18n/admin/de.ts";
import { en } from "../../src/i18n/admin/en.ts";
import { words as es } from "../../src/i18n/admin/es.ts";
import { words as fr } from "../../src/i18n/admin/fr.ts";
import { words } from "../../src/i18n/admin/words.ts";

interface Schema {
  $ref?: string;
  type?: string | string[];
  properties?: Record<string, Schema>;
}
interface Operation {
  operationId: string;
  requestBody?: { content: Record<string, { schema: Schema }> };
}

const root = `${import.meta.dirname}/../../..`;
const { paths, components } = JSON.parse(readFileSync(`${root}/docs/openapi.json`, "utf8")) as { paths: Record<string, Record<string, Operation>>; components: { schemas: Record<string, Schema> } };
const resolved = (schema: Schema = {}): Schema => (schema.$ref ? resolved(components.schemas[schema.$ref.split("/").at(-1)!]) : schema);

// Their AuditAs keeps them out of the log, or names another action.
const unlogged = ["post_message", "ask", "change_message", "remove_room_ban", "check_calls", "trust_newcomers", "purge_newcomers", "import_users"];
// They name an entry's objects, are not kept, or have entries of their own.
const notDetails = ["user", "users", "owner", "room", "once", "add", "remove"];

/** The fields of each change by an administrator, by its action. */
const changes = Object.entries(paths)
  .filter(([path]) => path.startsWith("/admin/"))
  .flatMap(([, methods]) => ["post", "put", "patch", "delete"].flatMap((m) => methods[m] ?? []))
  .map((op) => [op.operationId.replace(/^admin/, "").replace(/\B[A-Z]/g, "_$&").toLowerCase(), resolved(op.requestBody?.content["application/json"]?.schema).properties ?? {}] as const)
  .filter(([action]) => !unlogged.includes(action));

/** The actions that the server's code names itself. */
const literalActions = ["engine", "internal"]
  .flatMap((dir) => readdirSync(`${root}/${dir}`, { recursive: true, encoding: "utf8" }).map((file) => `${root}/${dir}/${file}`))
  .filter((file) => file.endsWith(".go") && !file.endsWith("_test.go"))
  .flatMap((file) => [...readFileSync(file, "utf8").matchAll(/(?:AuditEntry\{Action:|AuditAs:|(?:audited|RenameAudit)\(ctx,|\.audit\(b,[^"\n]*) "([a-z_]+)"/g)].map((found) => found[1]!));

afterEach(() => void Object.assign(words, en));

test("the audit log has words for every action", () => {
  const actions = [...changes.map(([action]) => action), ...literalActions];
  expect(actions).toEqual(expect.arrayContaining(["set_categories", "provider_join_group", "add_grant"]));
  expect(actions.filter((a) => !(a in words.actions))).toEqual([]);
});

/** Returns a value of a field's type. Text is an IP address, which is easily taken for a number. */
function sample(schema: Schema): string {
  const types = [resolved(schema).type].flat();
  if (types.includes("boolean")) return "true";
  return types.includes("integer") || types.includes("number") ? "3600" : "203.0.113.5";
}

test.each(Object.entries({ en, de, es, fr, ar }))("every field of every action has words in %s", (_, catalogue) => {
  Object.assign(words, catalogue);
  const wrong = changes.flatMap(([action, schemas]) => {
    const fields = Object.keys(schemas).filter((field) => !notDetails.includes(field));
    const texts = detailsOf({ action, details: Object.fromEntries(fields.map((field) => [field, sample(schemas[field]!)])) });
    const isWrong = (text: string): boolean => /NaN|undefined/.test(text) || fields.some((field) => text.startsWith(field.replaceAll("_", " ")));
    return texts.filter(isWrong).map((text) => `${action}: ${text}`);
  });
  expect(wrong).toEqual([]);
});
