// Downloads conversations as pages to read and print, for example for a legal request.

import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/dialog-words.ts";
import type { Chat } from "../../state/chat.ts";
import { fieldError, type Field, type Values } from "../../ui/form.tsx";
import { toast } from "../../ui/toast.tsx";
import { deviceZone } from "../notifications/time-zone.ts";
import { requestArchive, saveArchive } from "../settings/export.tsx";
import { ask, attempt, withQuery, type Action } from "./actions.tsx";
import { periodOf } from "./period.ts";
import { explainUnknown, personField, pickedPerson, type Person } from "./person-picker.tsx";
import { pickedRooms, roomField } from "./room-picker.tsx";

/** What the dialog begins with. */
interface Subject {
  person?: Person;
  room?: { id: string; name?: string };
}

const firstDay = "1970-01-02";
const lastDay = "9999-12-30";

export const transcript = (chat: Chat, subject: Subject = {}): Action => ({ label: words.transcript.download, run: () => askTranscript(chat, subject) });

function askTranscript(chat: Chat, { person, room }: Subject): void {
  const text = words.transcript;
  const fields: Field[] = [
    personField({ name: "user", label: words.person, hint: text.personHint, chosen: person }),
    roomField(chat, { name: "room", label: words.room, chosen: room ? [room] : [] }),
    { name: "since", label: text.firstDay, type: "date", min: firstDay, max: lastDay, half: true },
    { name: "until", label: text.lastDay, type: "date", min: firstDay, max: lastDay, half: true },
    { name: "time_zone", label: text.zone, options: zones().map((zone) => [zone, zone.replaceAll("_", " ")]) },
  ];
  ask({ title: text.download, text: text.onlyReadable, fields, submit: text.submit, then: download });
}

/** Returns all time zones, beginning with this device's. */
function zones(): string[] {
  const all = [deviceZone(), "UTC", ...Intl.supportedValuesOf("timeZone")];
  return [...new Set(all)].filter((zone) => zone && zone !== "Etc/Unknown");
}

/** Resolves once the server has accepted the request. The download continues without the dialog. */
async function download(values: Values): Promise<void> {
  const response = await requestArchive(await transcriptPath(values)).catch(explainUnknown("user"));
  toast(common.exportPreparing);
  attempt(() => saveArchive(response, "transcript.zip"));
}

/** Returns the request for the dialog's values, or throws an error for the field that is wrong. */
export async function transcriptPath(values: Values): Promise<string> {
  const { since = "", until = "", time_zone: zone = "UTC" } = values;
  for (const [field, day] of Object.entries({ since, until })) {
    if (day && (day.length !== firstDay.length || day < firstDay || day > lastDay)) throw fieldError(field, words.transcript.badDay);
  }
  if (since && until && until < since) throw fieldError("until", words.transcript.endsEarly);
  const user = pickedPerson(values["user"]);
  const [room = ""] = await pickedRooms("room", values["room"]);
  if (!user && !room && !since && !until) throw fieldError("user", words.transcript.chooseSome);
  return withQuery("/admin/transcript/export", { user, room, ...periodOf(since, until, zone), time_zone: zone });
}
