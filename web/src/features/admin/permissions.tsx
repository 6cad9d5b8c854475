// The table of who may do what.

import type { PermissionList, PermissionRule } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/lazy-words.ts";
import { useChat } from "../../state/context.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { Form, type Field, type Values } from "../../ui/form.tsx";
import { change, get, revision } from "./actions.tsx";
import { Heading } from "./list.tsx";
import { permissionLabel, rankLabel } from "./permission-labels.ts";

const path = "/admin/permissions";

export function Permissions() {
  const { client } = useChat();
  const rules = useSignal<readonly PermissionRule[] | null>(null);
  const error = useSignal("");
  useEffect(() => client.on("community_changed", () => void revision.value++), []);
  useEffect(() => {
    let current = true;
    const show = ({ items }: PermissionList): void => {
      if (!current) return;
      rules.value = items;
      error.value = "";
    };
    get<PermissionList>(path).then(show, (e: unknown) => current && (error.value = sentence(errorText(e))));
    return () => void (current = false);
  }, [revision.value]);
  return (
    <>
      <Heading title={words.sections.permissions} text={words.policy.text} />
      <p class="form-error" role="alert">{error.value}</p>
      {rules.value && (
        <div class="panel admin-settings">
          <Form fields={rules.value.map(fieldOf)} submit={common.save} then={save} stays />
        </div>
      )}
    </>
  );
}

async function save(_: Values, changed: Values): Promise<void> {
  for (const [permission, rank] of Object.entries(changed)) {
    await change("PATCH", path, { permission, least_rank: rank });
  }
}

function fieldOf(rule: PermissionRule): Field {
  const hints: Readonly<Record<string, string>> = words.policy.hints;
  const hint = rule.raised_by ? words.policy.raised : hints[rule.permission];
  return {
    name: rule.permission,
    label: permissionLabel(rule.permission),
    value: rule.least_rank,
    options: rule.choices.map((rank) => [rank, rank === rule.default ? words.policy.asDefault(rankLabel(rank)) : rankLabel(rank)]),
    disabled: rule.raised_by !== undefined,
    ...(hint && { hint }),
  };
}
