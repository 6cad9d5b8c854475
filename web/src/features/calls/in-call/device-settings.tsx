import { words } from "../../../i18n/in-call/words.ts";
import { words as common } from "../../../i18n/lazy-words.ts";
import { closeDialog } from "../../../ui/dialog.tsx";
import type { Field } from "../../../ui/field.tsx";
import { Form, type Values } from "../../../ui/form.tsx";
import { touch } from "../../../ui/keyboard.ts";
import type { CallProps } from "./active-call.ts";
import { CallDialog } from "./call-dialog.tsx";
import { useDevices } from "./media.tsx";
import { chosen, pushToTalk } from "./preferences.ts";

const kinds = { microphone: "audioinput", speaker: "audiooutput", camera: "videoinput" };

export function DeviceSettings({ call }: CallProps) {
  const devices = useDevices({ call });
  const names = (["microphone", "speaker", "camera"] as const).filter((name) => name !== "speaker" || "setSinkId" in HTMLMediaElement.prototype);
  const fields = names.map((name): Field => {
    const all = devices?.filter((d) => d.kind === kinds[name]) ?? [];
    const options = all.filter((d) => d.label && d.deviceId !== "default").map((d) => [d.deviceId, d.label] as const);
    const hint = name !== "speaker" && all.some((d) => !d.label) ? words.devicesHidden : "";
    return { name, label: words.inputs[name], hint, value: chosen[name].value, options: [["", words.defaultDevice], ...options] };
  });
  fields.push({ name: "push", type: "checkbox", label: words.pushToTalk, hint: touch.matches ? words.pushByTouch : words.pushByKey, value: String(Boolean(pushToTalk.value)) });
  const save = async (_: Values, changed: Values): Promise<void> => {
    if (changed["push"] !== undefined) {
      pushToTalk.value = changed["push"] === "true" ? "on" : "";
      call.line.turn("microphone", false);
    }
    for (const name of names) {
      const id = changed[name];
      if (id === undefined) continue;
      chosen[name].value = id;
      if (name !== "speaker") call.line.capture.reacquire(name);
    }
    closeDialog();
  };
  return (
    <CallDialog call={call} title={words.callSettings}>
      {devices && <Form fields={fields} submit={common.save} then={save} />}
    </CallDialog>
  );
}
