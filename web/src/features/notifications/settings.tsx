// The notification settings: those of this browser, of the account, and of one room.

import type { QuietHours, Room } from "@klatch/client";
import { words } from "../../i18n/dialog-words.ts";
import type { Chat } from "../../state/chat.ts";
import { notifying, notifyingText } from "../../state/preferences.ts";
import { levels } from "../../state/room-preferences.ts";
import { format } from "../../text/time.ts";
import { fieldError, Form, type Field, type Values } from "../../ui/form.tsx";
import { Section } from "../../ui/section.tsx";
import { playNotes } from "./chime-notes.ts";
import { enable, support } from "./permission.ts";
import { isSoundOn, setSound } from "./sound.ts";
import { deviceZone } from "./time-zone.ts";

type Level = (typeof levels)[number];

const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
const weekday = format({ weekday: "short" });
const dayName = (sinceMonday: number): string => weekday().format(new Date(2024, 0, 1 + sinceMonday, 12));

export function NotificationSettings({ chat }: { chat: Chat }) {
  const { account } = chat.roomPreferences;
  const { level = "mentions", quiet_hours: hours } = account.settings.value;
  const fields = (v: Values): Field[] => [
    ...deviceFields(v),
    { name: "default-level", label: words.notifyOf, type: "radio", value: level, options: levels.map((l) => [l, words.levels[l]]), hint: words.defaultLevelHints[(v["default-level"] as Level | undefined) ?? level] },
    ...quietFields(hours, v),
  ];
  const save = async (v: Values, changed: Values): Promise<void> => {
    if (Object.keys(changed).some((name) => name.startsWith("quiet"))) account.setSettings({ quiet_hours: v["quiet"] === "true" ? chosenHours(v, hours) : null });
    if (changed["default-level"]) account.setSettings({ level: changed["default-level"] as Level });
    await saveDevice(changed);
  };
  return <Form fields={fields} submit={words.save} then={save} stays />;
}

function deviceFields(v: Values): Field[] {
  const can = support();
  const on = notifying.value === "on" && can === "possible" && Notification.permission === "granted";
  const hint = { possible: words.notifyHint, blocked: words.notifyBlocked, install: words.notifyInstall, missing: words.notifyMissing }[can];
  const wanted = v["notify"] === "true";
  return [
    { name: "notify", label: words.notify, type: "checkbox", value: String(on), hint, disabled: can !== "possible" && !wanted },
    { name: "previews", label: words.notifyText, type: "checkbox", value: String(notifyingText.value === "on"), disabled: !wanted },
    { name: "sound", label: words.notifySound, type: "checkbox", value: String(isSoundOn()), hint: words.notifySoundHint },
  ];
}

async function saveDevice({ notify, previews, sound }: Values): Promise<void> {
  if (sound) setSound(sound === "true");
  if (sound === "true") playNotes();
  if (previews) notifyingText.value = previews === "true" ? "on" : "off";
  if (notify === "false") notifying.value = "off";
  if (notify !== "true") return;
  await enable();
  if (notifying.peek() === "off") throw fieldError("notify", words.notifyRefused);
}

function quietFields(hours: QuietHours | undefined, v: Values): Field[] {
  const toggle: Field = { name: "quiet", label: words.quietHours, type: "checkbox", value: String(hours !== undefined), hint: hours ? words.quietZone(hours.time_zone) : words.quietHint };
  if (v["quiet"] !== "true") return [toggle];
  return [
    toggle,
    { name: "quiet-from", label: words.quietFrom, type: "time", value: hours?.from ?? "22:00", required: true, half: true },
    { name: "quiet-to", label: words.quietTo, type: "time", value: hours?.to ?? "07:00", required: true, half: true },
    { name: "quiet-days", label: words.quietDays, type: "checkbox", value: hours?.all_day?.join() ?? "", options: days.map((day, i) => [day, dayName(i)]), hint: words.quietDaysHint },
    ...(hours && hours.time_zone !== deviceZone() ? [{ name: "quiet-zone", label: words.quietUseZone(deviceZone()), type: "checkbox", value: "false" } satisfies Field] : []),
  ];
}

function chosenHours({ "quiet-from": from = "", "quiet-to": to = "", "quiet-days": chosen, "quiet-zone": moves }: Values, before: QuietHours | undefined): QuietHours {
  if (from === to) throw fieldError("quiet-to", words.quietEqual);
  if (chosen === days.join()) throw fieldError("quiet-days", words.quietEveryDay);
  return { from, to, time_zone: before && moves !== "true" ? before.time_zone : deviceZone(), ...(chosen && { all_day: chosen.split(",") }) };
}

export function RoomNotifications({ chat: { roomPreferences }, room: r }: { chat: Chat; room: Room }) {
  const { level = "default", muted = false, urgent = false } = roomPreferences.byRoom.value[r.id] ?? {};
  const offered = (["default", ...levels] as const).filter((l) => l !== "nothing" || l === level); // Mute does that; other clients may have set it
  const hint = level === "default" ? words.defaultLevel(words.levels[roomPreferences.account.levelOf(r)]) : "";
  const fields: Field[] = [
    { name: "level", label: words.notifyOf, type: "radio", value: level, options: offered.map((l) => [l, words.levels[l]]), hint },
    { name: "muted", label: words.mute, type: "checkbox", value: String(muted), hint: words.muteHint },
    { name: "urgent", label: words.asks.allowUrgent, type: "checkbox", value: String(urgent), hint: words.asks.allowUrgentHint },
  ];
  const save = async (_: Values, { level, muted, urgent }: Values): Promise<void> =>
    roomPreferences.set(r.id, { ...(level && { level: level as Level }), ...(muted && { muted: muted === "true" }), ...(urgent && { urgent: urgent === "true" }) });
  return (
    <Section title={words.notifications}>
      {notifying.value === "off" && <p class="soft">{words.notifyOff}</p>}
      <Form fields={fields} submit={words.save} then={save} stays />
    </Section>
  );
}
