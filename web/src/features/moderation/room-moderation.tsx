// The parts of a room's settings that only its moderators have: its rules and its bans.

import type { Room, RoomBan, RoomBanList, Rules, RulesChange } from "@klatch/client";
import { useSignal } from "@preact/signals";
import { useEffect, useId } from "preact/hooks";
import { words } from "../../i18n/lazy-words.ts";
import { api } from "../../state/api.ts";
import type { Chat } from "../../state/chat.ts";
import { errorText, sentence } from "../../state/error-text.ts";
import { knownRights } from "../../state/rights.ts";
import { shownName } from "../../state/user-names.ts";
import { isolated } from "../../text/isolate.ts";
import { Avatar } from "../../ui/avatar.tsx";
import { Section } from "../../ui/section.tsx";
import { durationText } from "./duration.ts";

const intervals = [0, 5, 10, 30, 60, 300, 900, 3600, 21_600]; // seconds

export function RoomRules({ chat, room: r }: { chat: Chat; room: Room }) {
  const id = useId();
  const error = useSignal("");
  const stored = knownRights.value[r.id]?.members_manage ?? false;
  const manage = useSignal(stored);
  useEffect(() => void (manage.value = stored), [stored, error.value]);
  const change = (wanted: RulesChange): void => {
    error.value = "";
    api.request<Rules>("PATCH", `/rooms/${r.id}/rules`, wanted).then(
      (rules) => chat.store.rooms.setFacts({ ...(chat.store.rooms.peek(r.id) ?? r), ...rules }),
      (e: unknown) => (error.value = sentence(errorText(e))),
    );
  };
  const slow = r.slow_mode_s ?? 0;
  return (
    <Section title={words.posting}>
      <div class="field check">
        <input id={`${id}-a`} name="announcement" type="checkbox" checked={r.announcement ?? false} aria-describedby={`${id}-ah`} onChange={(e) => change({ announcement: e.currentTarget.checked })} />
        <label for={`${id}-a`}>{words.announcementRoom}</label>
        <span class="hint" id={`${id}-ah`}>
          {words.announcementHint}
        </span>
      </div>
      <div class="field check">
        <input id={`${id}-m`} name="members_manage" type="checkbox" checked={manage.value} onChange={(e) => change({ members_manage: (manage.value = e.currentTarget.checked) })} />
        <label for={`${id}-m`}>{words.membersManage}</label>
      </div>
      <div class="field">
        <label for={`${id}-s`}>{words.slowModeLabel}</label>
        <select id={`${id}-s`} name="slow_mode" value={slow} aria-describedby={`${id}-sh`} onChange={(e) => change({ slow_mode_s: Number(e.currentTarget.value) })}>
          {[...new Set([...intervals, slow])].sort((a, b) => a - b).map((seconds) => (
            <option key={seconds} value={seconds}>
              {seconds ? durationText(seconds) : words.slowModeOff}
            </option>
          ))}
        </select>
        <span class="hint" id={`${id}-sh`}>
          {words.slowModeHint}
        </span>
      </div>
      <p class="form-error" role="alert">
        {error.value}
      </p>
    </Section>
  );
}

/** Lists the users who are banned from a room. Without any, it shows nothing. */
export function RoomBans({ room }: { room: string }) {
  const bans = useSignal<RoomBan[]>([]);
  const status = useSignal("");
  const fail = (e: unknown): void => void (status.value = sentence(errorText(e)));
  useEffect(() => void api.request<RoomBanList>("GET", `/rooms/${room}/bans`).then(({ items }) => (bans.value = items), fail), [room]);
  const lift = async (ban: RoomBan, button: HTMLElement): Promise<void> => {
    await api.request("DELETE", `/rooms/${room}/bans/${ban.user.id}`);
    button.closest("section")?.querySelector<HTMLElement>("[role=status]")?.focus(); // the button goes with its row
    bans.value = bans.value.filter((b) => b !== ban);
    status.value = words.mayRejoin(isolated(shownName(ban.user)));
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
                  <bdi>{shownName(b.user)}</bdi>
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
