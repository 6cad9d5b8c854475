// The notification settings: first those of this browser, then those of the account.

import { useSignal } from "@preact/signals";
import { useId, useLayoutEffect, useRef } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import type { Chat } from "../../state/chat.ts";
import { notifying, notifyingText } from "../../state/preferences.ts";
import { levels } from "../../state/room-preferences.ts";
import { Choice } from "../../ui/choice.tsx";
import { enable, support } from "./permission.ts";
import { isSoundOn, setSound } from "./sound.ts";

export function NotificationSettings({ chat }: { chat: Chat }) {
  const { account } = chat.roomPreferences;
  const { level = "mentions" } = account.settings.value;
  return (
    <>
      <Device />
      <Choice label={words.notifyOf} name="default-level" values={levels} names={words.levels} chosen={level} choose={(level) => account.setSettings({ level })} />
      <p class="hint">{words.defaultLevelHints[level]}</p>
      <QuietHours chat={chat} />
    </>
  );
}

interface CheckProps {
  label: string;
  hint?: string;
  checked: boolean;
  disabled?: boolean;
  change: (checked: boolean) => void;
}

function Check({ label, hint, checked, disabled = false, change }: CheckProps) {
  const id = useId();
  return (
    <div class="field check">
      <input
        id={id}
        type="checkbox"
        checked={checked}
        disabled={disabled}
        aria-describedby={`${id}-hint`}
        onChange={(e) => {
          const wanted = e.currentTarget.checked;
          e.currentTarget.checked = checked; // until the change is made
          change(wanted);
        }}
      />
      <label for={id}>{label}</label>
      <span class="hint" id={`${id}-hint`}>
        {hint}
      </span>
    </div>
  );
}

function Device() {
  const asked = useSignal(0); // the permission is no signal
  void asked.value;
  const sound = useSignal(isSoundOn());
  const can = support();
  const on = notifying.value === "on" && can === "possible" && Notification.permission === "granted";
  const change = (wanted: boolean): void => void (wanted ? enable().then(() => asked.value++) : (notifying.value = "off"));
  const hint = { possible: words.notifyHint, blocked: words.notifyBlocked, install: words.notifyInstall, missing: words.notifyMissing }[can];
  return (
    <>
      <Check label={words.notify} hint={hint} checked={on} disabled={can !== "possible"} change={change} />
      <Check label={words.notifyText} checked={notifyingText.value === "on"} disabled={!on} change={(text) => (notifyingText.value = text ? "on" : "off")} />
      <Check label={words.notifySound} hint={words.notifySoundHint} checked={sound.value} change={(wanted) => setSound((sound.value = wanted))} />
    </>
  );
}

function QuietHours({ chat }: { chat: Chat }) {
  const { account } = chat.roomPreferences;
  const hours = account.settings.value.quiet_hours;
  const equal = useSignal(false);
  const save = (from: string, to: string): void => account.setSettings({ quiet_hours: { from, to, time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone } });
  const changed = (form: HTMLElement): void => {
    const [from, to] = [...form.querySelectorAll("input")].map((input) => input.value);
    equal.value = from === to;
    if (from && to && from !== to) save(from, to);
  };
  const toggle = (on: boolean): void => {
    equal.value = false;
    if (on) save("22:00", "07:00");
    else account.setSettings({ quiet_hours: null });
  };
  return (
    <>
      <Check label={words.quietHours} hint={hours ? words.quietZone(hours.time_zone) : words.quietHint} checked={hours !== undefined} change={toggle} />
      {hours && (
        <div class="quiet-hours" onChange={(e) => changed(e.currentTarget)}>
          <Time label={words.quietFrom} name="quiet-from" value={hours.from} />
          <Time label={words.quietTo} name="quiet-to" value={hours.to} />
          <p class="field-error" role="alert">
            {equal.value && words.quietEqual}
          </p>
        </div>
      )}
    </>
  );
}

/** A time that is half typed, or refused, stays in the field: only a new saved value replaces it. */
function Time({ label, name, value }: { label: string; name: string; value: string }) {
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    if (input.current!.value !== value) input.current!.value = value;
  }, [value]);
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input ref={input} id={id} name={name} type="time" />
    </div>
  );
}
