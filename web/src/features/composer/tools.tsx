// The composer's tools beyond files and emoji. A phone has them all behind one button.

import type { AskOptions } from "@klatch/client";
import { signal, useSignal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { formats } from "../../markdown/formatting.ts";
import { remember, remembered } from "../../offline/local-storage.ts";
import { askDrafts, setAskDraft } from "../../state/asks.ts";
import { errorText } from "../../state/error-text.ts";
import { isGuest, mayUpload } from "../../state/rights.ts";
import { onTouch } from "../../ui/keyboard.ts";
import { openLazyDialog, openLazyMenu } from "../../ui/lazy-dialog.ts";
import { IconButton } from "../../ui/lazy-icon.tsx";
import type { MenuItem } from "../../ui/popover.tsx";
import { addStyles } from "../../ui/styles.ts";
import { toast } from "../../ui/toast.tsx";
import { FileInput } from "../files/file-input.tsx";
import type { Recorder } from "../audio/recorder.tsx";
import { canRecord } from "../audio/recording-support.ts";
import type { SendLaterProps } from "../later/dialogs.tsx";
import { sendLater } from "../later/open.tsx";
import { previewShown, togglePreview } from "./preview-shown.ts";
import { catchStrayKeys } from "./stray-keys.ts";
import css from "./tools.css?inline";

addStyles(css);

export type FormatName = keyof typeof formats;

const loadRecorder = () => import("../audio/recorder.tsx");

const barShown = signal(remembered("formatting") === "on");

function toggleBar(): void {
  barShown.value = !barShown.value;
  remember("formatting", barShown.value ? "on" : null);
}

interface ToolsProps {
  assistant: { input: { readonly current: HTMLTextAreaElement | null }; format(name: FormatName): void; holdsBack(): boolean };
  take: (files: ArrayLike<File>) => void;
  post: (body: string, data: unknown) => void;
  draft: false | (SendLaterProps & { hasFiles: boolean });
}

export function Tools({ assistant, take, post, draft }: ToolsProps) {
  const camera = useRef<HTMLInputElement>(null);
  const recording = useSignal<{ Recorder: typeof Recorder } | null>(null);
  useLayoutEffect(() => catchStrayKeys(assistant.input.current!), [assistant]);
  const createPoll = (): void => void (assistant.holdsBack() || openLazyDialog(() => import("../polls/new-poll.tsx"), ({ NewPoll }) => <NewPoll post={post} />));
  const ask = (options: AskOptions): void => {
    if (draft) setAskDraft(draft.place, { options: { ...askDrafts.peek()[draft.place]?.options, ...options } });
    assistant.input.current?.focus();
  };
  const record = (): void => void loadRecorder().then((m) => (recording.value = m), (e: unknown) => toast(errorText(e)));
  const items: (MenuItem | false)[] = [
    mayUpload() && onTouch.value && { icon: "camera", label: words.takePicture, run: () => camera.current?.click() },
    mayUpload() && canRecord() && { icon: "microphone", label: words.recordVoice, run: record },
    !import.meta.env.WIDGET && { icon: "poll", label: words.createPoll, run: createPoll },
    !import.meta.env.WIDGET && { icon: "check", label: words.askAcknowledgement, run: () => ask({ kind: "acknowledge" }) },
    !import.meta.env.WIDGET && { icon: "shield", label: words.askApproval, run: () => ask({ kind: "approve" }) },
    !import.meta.env.WIDGET && !isGuest() && { icon: "megaphone", label: words.urgent, run: () => ask({ urgent: true }) },
    !import.meta.env.WIDGET && draft && !askDrafts.value[draft.place] && { icon: "clock", label: words.scheduled.sendLater, run: () => (draft.hasFiles ? toast(words.scheduled.noFiles) : sendLater(draft)) },
    (import.meta.env.WIDGET || onTouch.value) && { icon: "format", label: words.formatting, run: toggleBar },
    { icon: "eye", label: previewShown.value ? words.closePreview : words.preview, run: togglePreview },
  ];
  const openMenu = (anchor: Element): void => {
    if (canRecord()) loadRecorder().catch(() => undefined); // `record` reports a failure
    openLazyMenu((Menu) => <Menu anchor={anchor} title={words.moreTools} items={items} />);
  };
  return (
    <>
      {recording.value && <recording.value.Recorder take={take} close={() => (recording.value = null)} />}
      <FormatBar assistant={assistant} />
      <IconButton name="plus" label={words.moreTools} onClick={(e) => openMenu(e.currentTarget)} />
      {onTouch.value ? <FileInput input={camera} take={take} accept="image/*" capture="environment" /> : !import.meta.env.WIDGET && <IconButton name="format" label={words.formatting} expanded={barShown.value} onClick={toggleBar} />}
    </>
  );
}

export function FormatBar({ assistant }: Pick<ToolsProps, "assistant">) {
  if (!barShown.value) return null;
  // The field keeps the focus, and a phone its keyboard.
  return (
    <div class="format-bar" role="group" aria-label={words.formatting} onMouseDown={(e) => e.preventDefault()}>
      {(Object.keys(formats) as FormatName[]).map((name) => (
        <IconButton key={name} name={name} label={words.formats[name]} onClick={() => assistant.format(name)} />
      ))}
      <IconButton name="eye" label={words.preview} expanded={previewShown.value} onClick={togglePreview} />
    </div>
  );
}
