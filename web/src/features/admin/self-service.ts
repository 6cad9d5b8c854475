import type { SelfServiceSettings } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import type { Field, Values } from "../../ui/form.tsx";
import { change, changedValues, get, valuesOf } from "./actions.tsx";

const path = "/admin/self-service";

function fieldsOf(s: SelfServiceSettings): Field[] {
  return [{ name: "mail_domains", label: words.selfService.mail_domains, hint: words.mailDomainsHint, value: s.mail_domains }];
}

/** Adds to a form the domains of the addresses that people may add. `save` returns the form's other values. */
export function useSelfService(): { fields: Field[]; save: (values: Values) => Promise<Values> } {
  const stored = useSignal<SelfServiceSettings | null>(null);
  useEffect(() => void get<SelfServiceSettings>(path).then((s) => (stored.value = s), () => undefined), []); // after a failure the form works without these settings
  const fields = stored.value ? fieldsOf(stored.value) : [];
  return {
    fields,
    async save(values) {
      const before = valuesOf(fields);
      const part = (own: boolean): Values => Object.fromEntries(Object.entries(values).filter(([name]) => name in before === own));
      const changed = changedValues(before, part(true));
      if (Object.keys(changed).length > 0) {
        await change("PATCH", path, changed);
        stored.value = { ...stored.value!, ...changed };
      }
      return part(false);
    },
  };
}
