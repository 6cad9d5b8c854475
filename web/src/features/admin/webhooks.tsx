import type { CreatedIncomingWebhook, IncomingWebhook, IncomingWebhookList, OutgoingWebhook, OutgoingWebhookList, OutgoingWebhookResend, OutgoingWebhookTest } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/lazy-words.ts";
import { base } from "../../offline/base-path.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { pastTime } from "../../text/brief-time.ts";
import type { Field, Values } from "../../ui/form.tsx";
import { toast } from "../../ui/toast.tsx";
import { ask, change, confirmed, edit, get, reveal } from "./actions.tsx";
import { number } from "./format.ts";
import { Tile } from "./glyph.tsx";
import { Heading, List, type Row } from "./list.tsx";
import { roomLabel } from "./room-names.ts";
import { pickedRooms, roomField } from "./room-picker.tsx";

const incoming = "/admin/incoming-webhooks";
const outgoing = "/admin/outgoing-webhooks";
const groups = ["message", "reaction", "member", "room"] as const;

export function Webhooks() {
  const chat = useChat();
  return (
    <>
      <Heading title={words.sections.webhooks} />
      <Heading level="h2" title={words.incoming} add={{ label: words.newIncoming, run: () => askIncoming(chat) }} />
      <List load={() => get<IncomingWebhookList>(incoming)} row={(w) => incomingRow(chat, w)} empty={words.noIncoming} />
      <Heading level="h2" title={words.outgoing} add={{ label: words.newOutgoing, run: () => askOutgoing(chat) }} />
      <List load={() => get<OutgoingWebhookList>(outgoing)} row={(w) => outgoingRow(chat, w)} empty={words.noOutgoing} />
    </>
  );
}

function incomingRow(chat: Chat, w: IncomingWebhook): Row {
  const title = w.label || w.bot_name;
  return {
    key: w.id,
    sign: <Tile name="webhooks" />,
    title,
    tags: [w.state === "active" ? [words.active, "good"] : [words.webhookStates[w.state], "bad"]],
    details: [roomLabel(chat, w.room, w.room_name), `@${w.bot_name}`, words.created(pastTime(w.created_at))],
    buttons: [confirmed(words.revoke, words.revokeAsk(title), words.removeWebhookText, () => change("DELETE", `${incoming}/${w.id}`))],
  };
}

function askIncoming(chat: Chat): void {
  ask({
    title: words.newIncoming,
    fields: [
      roomField(chat, { name: "room", label: words.room, required: true }),
      { name: "bot", label: words.postAs, hint: words.postAsHint, value: "webhook", required: true },
      { name: "label", label: words.note },
    ],
    submit: words.create,
    then: async (v) => {
      const [room] = await pickedRooms("room", v["room"]);
      const { path } = await change<CreatedIncomingWebhook>("POST", incoming, { ...v, room });
      reveal(words.newIncoming, words.url, location.origin + base + path.slice(1), words.incomingHint);
    },
  });
}

function outgoingRow(chat: Chat, w: OutgoingWebhook): Row {
  const path = `${outgoing}/${w.id}`;
  const { failing_since, last_error, last_success_at, skipped } = w.status;
  return {
    key: w.id,
    sign: <Tile name="webhooks" />,
    title: w.url,
    tags: [w.paused ? [words.paused] : failing_since ? [words.failing, "bad"] : [words.active, "good"]],
    details: [last_success_at ? words.lastDelivery(pastTime(last_success_at)) : words.noDelivery, w.backlog && words.waiting(number(w.backlog)), skipped && words.skipped(number(skipped)), ...(w.rooms ?? []).map((r) => roomLabel(chat, r.id, r.name))],
    body: failing_since && <p class="form-error"><bdi>{last_error?.message}</bdi></p>,
    buttons: [{ label: words.test, run: () => test(path) }],
    menu: [
      { label: common.edit, run: () => editOutgoing(chat, w) },
      !(w.paused && (w.private || w.direct)) && { label: w.paused ? words.resume : words.pause, run: () => change("PATCH", path, { paused: !w.paused }) },
      failing_since && confirmed(words.skip, w.url, words.skipText, () => change("POST", `${path}/skip`)),
      skipped > 0 && !w.paused && { label: words.resend, run: () => resend(path) },
      confirmed(words.newSecret, w.url, words.newSecretText, async () => showSecret(await change("POST", `${path}/secret`))),
      confirmed(common.delete, words.deleteAsk(w.url), words.removeWebhookText, () => change("DELETE", path)),
    ],
  };
}

async function test(path: string): Promise<void> {
  const { delivered, error, status } = await change<OutgoingWebhookTest>("POST", `${path}/test`);
  toast(delivered ? words.testDelivered : words.testFailed(error ?? String(status)));
}

async function resend(path: string): Promise<void> {
  const { delivered, failed, pending, error } = await change<OutgoingWebhookResend>("POST", `${path}/resend`);
  toast(error ? words.testFailed(error) : words.resent(number(delivered), number(delivered + failed + pending)));
}

const showSecret = (w: OutgoingWebhook): void => reveal(w.url, words.secret, w.secret!, words.secretHint);

const groupOf = (event: string): string => event.split(".")[0]!;

/** The fields of an outgoing webhook: of a new one, or with the values of `w`. */
function outgoingFields(chat: Chat, w?: OutgoingWebhook): Field[] {
  return [
    { name: "url", label: words.url, value: w?.url ?? "", hint: w ? words.urlHint : "", required: true },
    roomField(chat, { name: "rooms", label: words.sections.rooms, hint: words.roomsHint, several: true, chosen: w?.rooms ?? [] }),
    ...groups.map((name) => ({ name, label: words.events[name], type: "checkbox" as const, value: String(!w || w.events.some((e) => groupOf(e) === name)) })),
  ];
}

/** Applies checkboxes to a list of events. Types of the groups that `v` does not have stay as they are. */
function chosenEvents(v: Values, before: string[] = []): string[] {
  const events = [...before.filter((e) => !(groupOf(e) in v)), ...groups.filter((name) => v[name] === "true")];
  if (events.length === 0) throw new Error(words.noEvents); // the server would take that as all
  return events;
}

async function chosenRooms(v: Values): Promise<string[] | undefined> {
  const rooms = await pickedRooms("rooms", v["rooms"]);
  return rooms.length > 0 ? rooms : undefined;
}

function askOutgoing(chat: Chat): void {
  ask({
    title: words.newOutgoing,
    fields: outgoingFields(chat),
    submit: words.create,
    then: async (v) => showSecret(await change("POST", outgoing, { url: v["url"]!.trim(), events: chosenEvents(v), rooms: await chosenRooms(v) })),
  });
}

function editOutgoing(chat: Chat, w: OutgoingWebhook): void {
  edit({
    title: words.editOutgoing,
    fields: outgoingFields(chat, w),
    then: async (v) => {
      const rooms = await chosenRooms(v);
      // The request replaces the list of events, so it starts from the current one.
      const now = groups.some((name) => name in v) ? ((await get<OutgoingWebhookList>(outgoing)).items.find(({ id }) => id === w.id) ?? w) : undefined;
      await change("PATCH", `${outgoing}/${w.id}`, { url: v["url"]?.trim(), events: now && chosenEvents(v, now.events), rooms, all_rooms: "rooms" in v && !rooms ? true : undefined });
    },
  });
}
