// The parts of a room's settings that only its moderators have: its rules and its bans.

import type { Room, RoomBan, RoomBanList, Rules, RulesChange } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { words } from "../../i18n/dialog-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { knownRights } from "../../state/rights.ts";
import { shownName } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { Form, type Field, type Values } from "../../ui/form.tsx";
import { Section } from "../../ui/section.tsx";
import { offerUndo } from "../../ui/undo.tsx";
import { UserTag } from "../../ui/user-tag.tsx";
import { durationText } from "./duration.ts";

const intervals = [0, 5, 10, 30, 60, 300, 900, 3600, 21_600]; // seconds

export function RoomRules({ chat, room: r }: { chat: Chat; room: Room }) {
  const slow = r.slow_mode_s ?? 0;
  const waits = [...new Set([...intervals, slow])].sort((a, b) => a - b);
  const fields = (v: Values): Field[] => [
    { name: "members_manage", label: words.membersManage, type: "checkbox", value: String(knownRights.value[r.id]?.members_manage ?? false) },
    { name: "announcement", label: words.announcementRoom, type: "checkbox", value: String(r.announcement ?? false), hint: words.announcementHint },
    ...(v["announcement"] === "true" ? [{ name: "thread_replies", label: words.threadReplies, type: "checkbox", value: String(r.thread_replies ?? false) } satisfies Field] : []),
    { name: "slow_mode", label: words.slowModeLabel, value: String(slow), hint: words.slowModeHint, options: waits.map((s) => [String(s), s ? durationText(s) : words.slowModeOff]) },
  ];
  const save = async (_: Values, { members_manage, announcement, thread_replies, slow_mode }: Values): Promise<void> => {
    const wanted: RulesChange = {
      ...(members_manage && { members_manage: members_manage === "true" }),
      ...(announcement && { announcement: announcement === "true" }),
      ...(thread_replies && { thread_replies: thread_replies === "true" }),
      ...(slow_mode && { slow_mode_s: Number(slow_mode) }),
    };
    if (Object.keys(wanted).length === 0) return;
    const rules = await api.request<Rules>("PATCH", `/rooms/${r.id}/rules`, wanted);
    chat.store.rooms.setFacts({ ...(chat.store.rooms.peek(r.id) ?? r), thread_replies: false, ...rules });
  };
  return (
    <Section title={words.roomPermissions}>
      <Form fields={fields} submit={words.save} then={save} stays />
    </Section>
  );
}

/** Lists the users who are banned from a room. Without any, it shows nothing. */
export function RoomBans({ room }: { room: string }) {
  const chat = useChat();
  const bans = useSignal<RoomBan[]>([]);
  const status = useSignal("");
  const fail = (e: unknown): void => void (status.value = sentence(errorText(e)));
  useEffect(() => void api.request<RoomBanList>("GET", `/rooms/${room}/bans`).then(({ items }) => (bans.value = items), fail), [room]);
  const lift = async (ban: RoomBan, button: HTMLElement): Promise<void> => {
    await api.request("DELETE", `/rooms/${room}/bans/${ban.user.id}`);
    button.closest("section")?.querySelector<HTMLElement>("[role=status]")?.focus(); // the button goes with its row
    bans.value = bans.value.filter((b) => b !== ban);
    status.value = words.mayRejoin(isolated(shownName(ban.user)));
    offerUndo(chat, status.value, async () => {
      await api.request("POST", `/rooms/${room}/bans`, { user: ban.user.id, reason: ban.reason });
      bans.value = [ban, ...bans.value];
      status.value = "";
    });
  };
  if (bans.value.length === 0 && !status.value) return null;
  return (
    <Section title={words.bannedFromRoom}>
      {bans.value.length > 0 && (
        <ul class="browse" data-testid="room-bans">
          {bans.value.map((b) => (
            <li key={b.user.id}>
              <Avatar id={b.user.id} name={shownName(b.user)} picture={b.user.avatar} />
              <div class="about">
                <strong>
                  <bdi>{shownName(b.user)}</bdi> <UserTag user={b.user} />
                </strong>
                <span>
                  <bdi>@{b.user.username}</bdi>
                  {b.reason && " · "}
                  <bdi>{b.reason}</bdi>
                </span>
              </div>
              <button type="button" aria-label={`${words.unbanFromRoom}: ${shownName(b.user)}`} onClick={(e) => void lift(b, e.currentTarget).catch(fail)}>
                {words.unbanFromRoom}
              </button>
            </li>
          ))}
        </ul>
      )}
      <p class="soft" role="status" tabIndex={-1}>
        {status.value}
      </p>
    </Section>
  );
}
