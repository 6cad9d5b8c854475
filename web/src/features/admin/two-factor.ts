import type { Account, FactorRequirement } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { shownName } from "../../state/user-names.ts";
import type { Field, Values } from "../../ui/form.tsx";
import { toast } from "../../ui/toast.tsx";
import { withProof } from "../auth/proof.tsx";
import { change, confirmed, get, type Action } from "./actions.tsx";

const path = "/admin/two-factor";

/** Adds to a form who must have a second factor. `save` returns the form's other values. */
export function useFactorRequirement(): { fields: Field[]; save: (values: Values) => Promise<Values> } {
  const stored = useSignal<FactorRequirement | null>(null);
  useEffect(() => void get<FactorRequirement>(path).then((s) => (stored.value = s), () => undefined), []); // after a failure the form works without this setting
  const value = stored.value?.required_of;
  const options = [["nobody", words.nobody], ["admins", words.moderators], ["everyone", words.everyone]] as const;
  return {
    fields: value ? [{ name: "required_of", label: words.whoNeedsFactor, hint: words.whoNeedsFactorHint, value, options }] : [],
    async save({ required_of, ...others }) {
      if (required_of && required_of !== value) stored.value = await withProof(() => change<FactorRequirement>("PUT", path, { required_of }));
      return others;
    },
  };
}

export const resetFactors = (a: Account): Action =>
  confirmed(words.resetFactors, shownName(a), words.resetFactorsText, async () => {
    await withProof(() => change("DELETE", `/admin/users/${a.id}/factors`));
    toast(words.actions.reset_factors);
  });
