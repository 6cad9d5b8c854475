// The ways into the activity that the first screen has. The rest is a chunk of its own.

import { ownCounts, type Room } from "@klatch/client";
import { words } from "../../i18n/words.ts";
import { owedAsks } from "../../state/asks.ts";
import { useChat } from "../../state/context.ts";
import { shownUnread } from "../../state/room-text.ts";
import { activityHref, home, route, unreadHref } from "../../state/route.ts";
import { Icon } from "../../ui/icon.tsx";
import { lazy } from "../../ui/lazy.tsx";

const chunk = () => import("./activity.tsx");

/** On a phone the sidebar is hidden, so a pane that cannot be loaded still needs a way back. */
const Activity = lazy(async () => (await chunk()).Activity, Loading, Unavailable);
const UnreadView = lazy(async () => (await import("../unread/unread-view.tsx")).UnreadView, Loading, Unavailable);
const Bar = lazy<{ room: string }>(async () => (await chunk()).UnreadThreads);

export function ActivityPane() {
  return "unread" in route.value ? <UnreadView /> : <Activity />;
}

function Loading() {
  return <main class="room" aria-busy="true" />;
}

function Unavailable() {
  return (
    <main class="room">
      <a class="empty" href={home}>
        {words.unreachable}
      </a>
    </main>
  );
}

export function ActivityLink() {
  const { activity, roomPreferences } = useChat();
  const owed = owedAsks.value.filter(({ id }) => !activity.value?.entries.value.some((e) => e.unread && e.message.id === id));
  const unread = (activity.value?.unread.value ?? 0) + owed.length + roomPreferences.unreadDirect.value.length;
  const n = shownUnread(unread);
  return (
    <>
      <li>
        <a href={unreadHref} title={words.unreadView} class={roomPreferences.unread.value > 0 ? "unread" : ""} aria-current={"unread" in route.value ? "page" : undefined} data-testid="unread-link">
          <Icon name="inbox" />
          <span class="title">{words.unreadView}</span>
        </a>
      </li>
      <li>
        <a href={activityHref} title={words.activity} class={unread > 0 ? "unread" : ""} aria-current={route.value.kind === "activity" && !route.value.unread ? "page" : undefined} data-testid="activity-link">
          <Icon name="at" />
          <span class="title">{words.activity}</span>
          {unread > 0 && (
            <span class="badge named" role="img" aria-label={words.unread(n, false)} data-testid="activity-badge">
              {n}
            </span>
          )}
        </a>
      </li>
    </>
  );
}

/** Leads back to the sidebar on a phone, and counts what waits for the user in other rooms. */
export function BackLink({ room }: { room: Room }) {
  const { roomPreferences } = useChat();
  const n = roomPreferences.personal.value - roomPreferences.countsOf(room).personal;
  return (
    <a class="icon-button back" href={home} aria-label={n > 0 ? `${words.back}, ${words.unread(shownUnread(n), false)}` : words.back} title={words.back}>
      <Icon name="back" />
      {n > 0 && <span class="badge named">{shownUnread(n)}</span>}
    </a>
  );
}

/** Shows where the part of a room's badge is that its timeline does not have. */
export function UnreadThreads({ room: r }: { room: Room }) {
  return r.unread > ownCounts(r).unread ? <Bar room={r.id} /> : null;
}
