// One labelled field of a form. Its value lives in the document, as a string.

import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";

export type Option = readonly [value: string, label: string];

export interface Field {
  name: string;
  label: string;
  type?: "text" | "textarea" | "email" | "password" | "checkbox" | "radio" | "date" | "time" | "datetime-local";
  min?: string;
  max?: string;
  maxLength?: number;
  hint?: string;
  /** The stored value. A checkbox has "true" or "false"; several have the chosen options, joined by commas. */
  value?: string;
  autocomplete?: string;
  required?: boolean;
  disabled?: boolean;
  /** Shares its line with another such field. */
  half?: boolean;
  /** Makes the field a select, or a row of its type: radio buttons or checkboxes. */
  options?: readonly Option[];
  /** Draws a control that keeps its own state. The value has a line for each of its inputs that has the field's name. */
  control?: (props: ControlProps) => ComponentChildren;
  /** Controls that help to fill it in, on its line. */
  beside?: ComponentChildren;
}

/** The attributes of a control's first input. */
export interface ControlProps {
  id: string;
  name: string;
  "aria-invalid": true | undefined;
  "aria-describedby": string;
}

const isRow = (f: Field): boolean => Boolean(f.options && f.type);

export const controlsOf = (form: Element, name: string): HTMLInputElement[] => [...form.querySelectorAll<HTMLInputElement>(`[name="${name}"]`)];

export function readField(form: Element, f: Field): string {
  const controls = controlsOf(form, f.name);
  if (f.control) return controls.map((c) => (c.type === "hidden" ? c.value : c.value.trim())).join("\n");
  if (isRow(f)) return controls.flatMap((c) => (c.checked ? c.value : [])).join();
  return f.type === "checkbox" ? String(controls[0]!.checked) : controls[0]!.value;
}

/** Shows a field's stored value. */
export function resetField(form: Element, f: Field): void {
  if (f.control) return;
  const { value = "", options } = f;
  for (const control of controlsOf(form, f.name)) {
    if (isRow(f)) control.checked = value.split(",").includes(control.value);
    else if (f.type === "checkbox") control.checked = value === "true";
    else if (options) control.value = (options.find(([v]) => v === value) ?? options[0])?.[0] ?? "";
    else control.value = value;
  }
}

let fieldCount = 0;

export function FieldView({ field: f, error }: { field: Field; error: string }) {
  const id = useMemo(() => `field-${++fieldCount}`, []); // useId would repeat in a prompt, which is a second root
  const check = f.type === "checkbox" && !f.options;
  const label = <label for={id}>{f.label}</label>;
  const shared = { name: f.name, disabled: f.disabled, "aria-invalid": error ? (true as const) : undefined, "aria-describedby": `${id}-error ${id}-hint` };
  const input = { ...shared, type: (f.type ?? "text") as "text" };
  return (
    <div class={check ? "field check" : f.half ? "field half" : f.beside ? "field helped" : "field"}>
      {!check && !isRow(f) && label}
      {f.control ? (
        f.control({ ...shared, id })
      ) : isRow(f) ? (
        <fieldset class="segments">
          <legend>{f.label}</legend>
          <div>
            {f.options!.map(([value, text]) => (
              <label key={value}>
                <input {...input} value={value} />
                <span>{text}</span>
              </label>
            ))}
          </div>
        </fieldset>
      ) : f.options ? (
        <select {...shared} id={id}>
          {f.options.map(([value, text]) => <option key={value} value={value}>{text}</option>)}
        </select>
      ) : f.type === "textarea" ? (
        <textarea {...shared} id={id} rows={5} required={f.required ?? false} dir="auto" />
      ) : (
        <input
          {...input}
          id={id}
          min={f.min}
          max={f.max}
          maxLength={f.maxLength}
          required={f.required ?? false}
          autocomplete={f.autocomplete ?? "off"}
          autocapitalize="none"
          spellcheck={false}
          dir={check ? undefined : "auto"}
        />
      )}
      {f.beside}
      {check && label}
      <span class="hint" id={`${id}-hint`}>
        {f.hint}
      </span>
      <span class="field-error" id={`${id}-error`} data-testid={`error-${f.name}`}>
        {error}
      </span>
    </div>
  );
}
