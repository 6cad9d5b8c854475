// How long messages are kept, the rooms that differ or are on hold, people on hold, transcripts and erasure.

import type { Retention as ServerRetention, RetentionRoom, RoomRetention } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/dialog-words.ts";
import { useChat } from "../../state/context.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { isolated } from "../../text/isolate.ts";
import { pastTime } from "../../text/brief-time.ts";
import { closeDialog } from "../../ui/dialog.tsx";
import { toast } from "../../ui/toast.tsx";
import { keepText, RetentionForm } from "../retention/form.tsx";
import { ask, change, confirmed, get, revision, show, type Action } from "./actions.tsx";
import { Erasure } from "./erasure.tsx";
import { duration } from "./format.ts";
import { Tile } from "./glyph.tsx";
import { PersonHolds } from "./holds.tsx";
import { Heading, List, pageOf, type Row } from "./list.tsx";
import { transcript } from "./transcript.ts";

export function Retention() {
  const chat = useChat();
  const loaded = useSignal<ServerRetention | null>(null);
  const error = useSignal("");
  useEffect(() => chat.client.on("retention_changed", () => void revision.value++), []);
  useEffect(() => {
    let current = true;
    get<ServerRetention>("/admin/retention").then(
      (r) => current && ([loaded.value, error.value] = [r, ""]),
      (e: unknown) => current && (error.value = sentence(errorText(e))),
    );
    return () => void (current = false);
  }, [revision.value]);
  const r = loaded.value;
  return (
    <>
      <Heading title={words.sections.retention} text={words.retentionText} />
      <p class="form-error" role="alert">{error.value}</p>
      {r && (
        <>
          <div class="panel admin-settings">
            {r.blocked_by.length > 0 && <p class="form-error">{words.upgradeBlocked(r.blocked_by.map((n) => `${isolated(n.name || n.id)} (${words.erasureStates[n.state]})`).join(", "))}</p>}
            {r.paused && <p class="form-error">{words.retentionPaused(isolated(r.paused))}</p>}
            {r.delay_s > 0 && <p class="soft">{words.retentionDelayed(duration(r.delay_s))}</p>}
            <RetentionForm path="/admin/retention" keep={r.keep_s} saved={() => revision.value++} />
          </div>
          <Heading level="h2" title={words.exceptions} text={words.exceptionsText} />
          <List load={async (_, after) => pageOf(r.rooms, after)} watch={r} row={row} empty={words.noExceptions} />
          <PersonHolds />
          <Heading level="h2" title={words.transcript.title} text={words.transcript.text} add={transcript(chat)} />
          <Erasure />
        </>
      )}
    </>
  );
}

function row({ room, name, deleted, keep_s: keep, hold }: RetentionRoom): Row {
  const title = name || (deleted ? words.deletedRoom : words.directMessage);
  return {
    key: room,
    sign: <Tile name={hold ? "shield" : "retention"} />,
    title,
    tags: [keep !== null && [keepText(keep)], hold && [words.onHold, "bad"]],
    details: [!name && room, hold && words.since(pastTime(hold.at)), hold?.reason],
    menu: [
      !deleted && roomRetention(room, title),
      hold ? { label: words.changeReason, run: () => askHold(room, title, hold.reason) } : holdRoom(room, title),
      hold && confirmed(words.liftHold, words.liftHoldAsk(title), words.liftHoldText, () => change("DELETE", `/admin/rooms/${room}/hold`)),
    ],
  };
}

export function roomRetention(room: string, title: string): Action {
  const path = `/admin/rooms/${room}/retention`;
  const saved = (): void => {
    closeDialog();
    revision.value++;
    toast(common.saved);
  };
  const run = async (): Promise<void> => {
    const r = await get<RoomRetention>(path);
    show(`${common.retention} · ${title}`, [r.hold && <p>{common.roomOnHold}</p>, <RetentionForm path={path} keep={r.own_s} fallback={r.server_s} saved={saved} />]);
  };
  return { label: common.retention, run };
}

/** The room may be on hold already, and its reason must not be lost. */
export function holdRoom(room: string, title: string): Action {
  return { label: words.hold, run: async () => askHold(room, title, (await get<RoomRetention>(`/admin/rooms/${room}/retention`)).hold?.reason) };
}

function askHold(room: string, title: string, reason = ""): void {
  ask({
    title,
    text: words.holdText,
    fields: [{ name: "reason", label: words.fields.reason, hint: words.holdReasonHint, value: reason, required: true }],
    submit: reason ? common.save : words.hold,
    then: async (values) => {
      await change("PUT", `/admin/rooms/${room}/hold`, values);
      toast(common.roomOnHold);
    },
  });
}
