import type { LinkPreviewSettings } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import type { Field, Values } from "../../ui/form.tsx";
import { change, get } from "./actions.tsx";

const path = "/admin/link-previews";

/** Adds the switch for link previews to a form, if the server allows them. `save` returns the form's other values. */
export function useLinkPreviews(suggest = false): { fields: Field[]; save: (values: Values) => Promise<Values> } {
  const stored = useSignal<LinkPreviewSettings | null>(null);
  useEffect(() => void get<LinkPreviewSettings>(path).then((s) => (stored.value = s), () => undefined), []); // after a failure the form works without this setting
  const s = stored.value;
  return {
    fields: s?.available ? [{ name: "previews", type: "checkbox", label: words.linkPreviews, hint: words.linkPreviewsHint, value: String(suggest || s.enabled) }] : [],
    async save({ previews, ...others }) {
      if (previews && previews !== String(s?.enabled)) stored.value = await change<LinkPreviewSettings>("PUT", path, { enabled: previews === "true" });
      return others;
    },
  };
}
