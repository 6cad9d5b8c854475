import { ServerError } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect, useMemo, useRef } from "preact/hooks";
import { words } from "../i18n/lazy-words.ts";
import { errorText, sentence } from "../state/error-text.ts";
import { closeDialog, Dialog } from "./dialog.tsx";

export interface Field {
  name: string;
  label: string;
  type?: "text" | "email" | "password" | "checkbox" | "date";
  max?: string;
  hint?: string;
  value?: string; // at first; of a checkbox "true" or "false"
  autocomplete?: string;
  required?: boolean;
  /** Makes the field a select. */
  options?: readonly (readonly [value: string, label: string])[];
  /** Values that a text field offers. */
  suggestions?: readonly string[];
}

export type Values = Record<string, string>;

interface FormProps {
  fields: readonly Field[];
  submit: string;
  then: (values: Values) => Promise<void>;
  focus?: boolean; // the first field is where one begins
}

interface Wrong {
  field: string | null; // null: the whole
  text: string;
}

/** Labelled fields, whose errors stand beside the field they are about. */
export function Form({ fields, submit, then, focus = true }: FormProps) {
  const form = useRef<HTMLFormElement>(null);
  const busy = useSignal(false);
  const wrong = useSignal<Wrong | null>(null);
  const inputOf = (name: string | undefined): HTMLInputElement | null =>
    form.current?.querySelector(`:is(input, select)[name="${name}"]`) ?? null;
  useEffect(() => {
    if (focus) inputOf(fields[0]?.name)?.focus();
  }, []);

  const fail = (w: Wrong): void => {
    wrong.value = w;
    if (w.field) inputOf(w.field)?.focus();
  };
  const send = async (): Promise<void> => {
    if (busy.peek()) return;
    wrong.value = null;
    const values: Values = {};
    for (const f of fields) {
      const input = inputOf(f.name)!;
      values[f.name] = f.type === "checkbox" ? String(input.checked) : input.value;
      if (f.required && !input.value.trim()) return fail({ field: f.name, text: words.fillIn });
    }
    busy.value = true;
    try {
      await then(values);
    } catch (e) {
      const about = e instanceof ServerError ? e.fields.find((x) => fields.some((f) => f.name === x.field)) : undefined;
      fail({ field: about?.field ?? null, text: sentence(errorText(e)) });
    } finally {
      busy.value = false;
    }
  };

  const w = wrong.value;
  return (
    <form
      ref={form}
      noValidate
      onSubmit={(e) => {
        e.preventDefault();
        void send();
      }}
    >
      {fields.map((f) => (
        <FieldView key={f.name} field={f} error={w?.field === f.name ? w.text : ""} />
      ))}
      <p class="form-error" role="alert" data-testid="form-error">
        {w && w.field === null ? w.text : ""}
      </p>
      <button type="submit" class="primary" disabled={busy.value}>
        {submit}
      </button>
    </form>
  );
}

let fieldCount = 0;

function FieldView({ field: f, error }: { field: Field; error: string }) {
  const id = useMemo(() => `field-${++fieldCount}`, []); // useId would repeat in a prompt, which is a second root
  const check = f.type === "checkbox";
  const label = <label for={id}>{f.label}</label>;
  const shared = { id, name: f.name, "aria-invalid": error ? true : undefined, "aria-describedby": `${id}-error ${id}-hint` };
  const control = f.options ? (
    <select {...shared}>
      {f.options.map(([value, text]) => (
        <option key={value} value={value} {...{ defaultSelected: value === f.value }}>
          {text}
        </option>
      ))}
    </select>
  ) : (
    <input
      {...shared}
      {...({ type: f.type ?? "text" } as { type: "text" })}
      {...(check ? { defaultChecked: f.value === "true" } : { defaultValue: f.value ?? "" })}
      max={f.max}
      required={f.required ?? false}
      autocomplete={f.autocomplete ?? "off"}
      autocapitalize="none"
      spellcheck={false}
      dir={check ? undefined : "auto"}
      list={f.suggestions && `${id}-list`}
    />
  );
  return (
    <div class={check ? "field check" : "field"}>
      {check ? null : label}
      {control}
      {f.suggestions && <datalist id={`${id}-list`}>{f.suggestions.map((s) => <option key={s} value={s} />)}</datalist>}
      {check ? label : null}
      <span class="hint" id={`${id}-hint`}>
        {f.hint}
      </span>
      <span class="field-error" id={`${id}-error`} data-testid={`error-${f.name}`}>
        {error}
      </span>
    </div>
  );
}

interface FormDialogProps {
  title: string;
  fields: readonly Field[];
  submit: string;
  then: (v: Values) => Promise<void>;
}

/** A dialog around one form; it closes when the form is done. */
export function FormDialog({ title, fields, submit, then }: FormDialogProps) {
  const done = async (v: Values): Promise<void> => {
    await then(v);
    closeDialog();
  };
  return (
    <Dialog title={title}>
      <Form fields={fields} submit={submit} then={done} />
    </Dialog>
  );
}
