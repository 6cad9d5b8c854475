// What others see of the user. A field is saved when the user leaves it, presses Enter, or closes the dialog.

import type { PersonChange } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useId, useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { colleaguesOf } from "../../state/colleagues.ts";
import { useChat } from "../../state/context.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { isAppMode, mayOnServer } from "../../state/rights.ts";
import { shownName } from "../../state/user-names.ts";
import { pastTime } from "../../text/brief-time.ts";
import { PictureField } from "../../ui/picture-field.tsx";
import { Section } from "../../ui/section.tsx";
import { durationText } from "../moderation/duration.ts";

const lifetimes = [1800, 3600, 4 * 3600, 24 * 3600]; // of a status, in seconds

export function ProfileSettings({ chat }: { chat: Chat }) {
  const me = chat.store.me.value;
  const said = useSignal("");
  const queue = useRef<Promise<unknown>>(Promise.resolve());
  const lifetime = useSignal<string | null>(null); // null: the status ends as it is stored
  const typedStatus = useRef<string>(undefined);
  if (!me) return null;
  const { title = "", status = "", status_until: until, time_zone: zone = "" } = colleaguesOf(chat).get(me.id) ?? {};
  /** Sends the changes in order. */
  const save = async (request: () => Promise<unknown>): Promise<void> => {
    said.value = "";
    await (queue.current = queue.current.then(request, request));
    said.value = words.saved;
  };
  const change = (fields: PersonChange): Promise<void> => save(() => api.request("PATCH", "/me/profile", fields));
  const setStatus = (text: string): Promise<void> => {
    const left = until ? Math.max(1, Math.round((Date.parse(until) - chat.store.now()) / 1000)) : 0;
    return change({ status: (typedStatus.current = text), expires_in_s: Number(lifetime.peek() ?? left) });
  };
  const setLifetime = (seconds: string): Promise<void> => {
    lifetime.value = seconds || null;
    return setStatus(typedStatus.current ?? status);
  };
  const ends: Option[] = [["0", words.neverCleared], ...lifetimes.map((s): Option => [String(s), durationText(s)])];
  if (until) ends.unshift(["", pastTime(until)]);
  const zones = new Set(["", Intl.DateTimeFormat().resolvedOptions().timeZone, zone, ...Intl.supportedValuesOf("timeZone")]);
  return (
    <Section title={words.profile}>
      <PictureField id={me.id} name={shownName(me)} picture={me.avatar} change={async (p) => chat.store.setMe(await api.setAvatar(p))} />
      {(!isAppMode() || mayOnServer("administer")) && <Setting name="display_name" label={words.nameShown} value={me.display_name} save={(name) => save(async () => chat.store.setMe(await api.updateMe({ display_name: name })))} />}
      {!isAppMode() && (
        <>
          <Setting name="title" label={words.jobTitle} value={title} save={(text) => change({ title: text })} />
          <div class="status-fields">
            <Setting name="status" label={words.statusText} value={status} save={setStatus} />
            <Setting name="lifetime" label={words.clearAfter} value={lifetime.value ?? ends[0]![0]} options={ends} save={setLifetime} />
          </div>
          <Setting name="time_zone" label={words.timeZone} value={zone} options={[...zones].map((z) => [z, z.replaceAll("_", " ") || words.hideLocalTime])} save={(z) => change({ time_zone: z })} />
        </>
      )}
      <p class={said.value ? "saved" : "hint"} role="status">{said.value || words.savedAtOnce}</p>
    </Section>
  );
}

type Option = [value: string, label: string];

interface SettingProps {
  name: string;
  label: string;
  value: string;
  options?: Option[];
  save: (value: string) => Promise<void>;
}

function Setting({ name, label, value, options, save }: SettingProps) {
  const chat = useChat();
  const id = useId();
  const error = useSignal("");
  const shown = useSignal(value);
  const unsaved = useRef(false);
  const commit = useRef<() => void>(null);
  commit.current = () => {
    if (!unsaved.current) return;
    unsaved.current = false;
    error.value = "";
    save(shown.peek().trim()).catch((e: unknown) => (document.getElementById(id) ? (error.value = sentence(errorText(e))) : chat.report(errorText(e))));
  };
  useLayoutEffect(() => void (unsaved.current || (shown.value = value)), [value]);
  useLayoutEffect(() => () => commit.current!(), []);
  const onInput = (e: Event): void => {
    shown.value = (e.currentTarget as HTMLInputElement).value;
    unsaved.current = true;
  };
  const onChange = (e: Event): void => {
    onInput(e);
    commit.current!();
  };
  const shared = { id, name, value: shown.value, onInput, onChange, "aria-invalid": error.value ? true : undefined, "aria-describedby": `${id}-error` };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {options ? <select {...shared}>{options.map(([v, text]) => <option key={v} value={v}>{text}</option>)}</select> : <input {...shared} type="text" dir="auto" maxLength={100} autocomplete="off" />}
      <span class="field-error" id={`${id}-error`} role="alert">{error.value}</span>
    </div>
  );
}
