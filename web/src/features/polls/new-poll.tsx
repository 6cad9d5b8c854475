import { useSignal } from "@preact/signals";
import { words } from "../../i18n/lazy-words.ts";
import { closeDialog, Dialog } from "../../ui/dialog.tsx";
import { Form, type Field, type Values } from "../../ui/form.tsx";
import { maxOptions } from "./ballot.ts";

/** The form of a poll. Typing into its last option adds another. */
export function NewPoll({ post }: { post: (body: string, data: unknown) => void }) {
  const count = useSignal(2);
  const options = Array.from({ length: count.value }, (_, i): Field => ({ name: `option${i + 1}`, label: words.pollOption(i + 1), required: i < 2 }));
  const lines = [{ name: "question", label: words.pollQuestion, required: true }, ...options];
  const grow = (e: Event): void => {
    if ((e.target as HTMLInputElement).name === `option${count.value}` && count.value < maxOptions) count.value++;
  };
  const create = async (values: Values): Promise<void> => {
    const body = lines.map((f) => values[f.name]!.trim()).filter(Boolean).join("\n- ");
    post(body, { klatch: { poll: values["multiple"] === "true" ? "multiple" : "single" } });
    closeDialog();
  };
  return (
    <Dialog title={words.createPoll}>
      <div onInput={grow}>
        <Form fields={[...lines, { name: "multiple", type: "checkbox", label: words.allowMultiple, hint: words.votesAreVisible }]} submit={words.send} then={create} />
      </div>
    </Dialog>
  );
}
