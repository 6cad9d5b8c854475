import type { CreatedIncomingWebhook, IncomingWebhook, IncomingWebhookList, OutgoingWebhook, OutgoingWebhookList, OutgoingWebhookTest } from "@klatch/client";
import { words } from "../../i18n/admin/words.ts";
import { words as common } from "../../i18n/lazy-words.ts";
import { base } from "../../offline/base-path.ts";
import type { Chat } from "../../state/chat.ts";
import { useChat } from "../../state/context.ts";
import { pastTime } from "../../text/time.ts";
import { toast } from "../../ui/toast.tsx";
import { ask, change, confirmed, get, reveal } from "./actions.tsx";
import { number } from "./format.ts";
import { Tile } from "./glyph.tsx";
import { Heading, List, type Row } from "./list.tsx";

const incoming = "/admin/incoming-webhooks";
const outgoing = "/admin/outgoing-webhooks";
const groups = ["message", "reaction", "member", "room"] as const;

export function Webhooks() {
  const chat = useChat();
  return (
    <>
      <Heading title={words.sections.webhooks} />
      <Heading level="h2" title={words.incoming} add={{ label: words.newIncoming, run: () => askIncoming(chat) }} />
      <List load={() => get<IncomingWebhookList>(incoming)} row={incomingRow} empty={words.noIncoming} />
      <Heading level="h2" title={words.outgoing} add={{ label: words.newOutgoing, run: askOutgoing }} />
      <List load={() => get<OutgoingWebhookList>(outgoing)} row={outgoingRow} empty={words.noOutgoing} />
    </>
  );
}

function incomingRow(w: IncomingWebhook): Row {
  const title = w.label || w.bot_name;
  return {
    key: w.id,
    sign: <Tile name="webhooks" />,
    title,
    tags: [w.state === "active" ? [words.active, "good"] : [words.webhookStates[w.state], "bad"]],
    details: [w.room_name && `#${w.room_name}`, `@${w.bot_name}`, words.created(pastTime(w.created_at))],
    buttons: [confirmed(words.revoke, words.revokeAsk(title), words.removeWebhookText, () => change("DELETE", `${incoming}/${w.id}`))],
  };
}

function askIncoming(chat: Chat): void {
  const rooms = chat.store.rooms.joined.peek().flatMap((r) => r.name || []);
  ask({
    title: words.newIncoming,
    fields: [
      { name: "room", label: words.room, suggestions: rooms, required: true },
      { name: "bot", label: words.postAs, hint: words.postAsHint, value: "webhook", required: true },
      { name: "label", label: words.note },
    ],
    submit: words.create,
    then: async (v) => {
      const { path } = await change<CreatedIncomingWebhook>("POST", incoming, { ...v, room: v["room"]!.trim().replace(/^#/, "") });
      reveal(words.newIncoming, words.url, location.origin + base + path.slice(1), words.incomingHint);
    },
  });
}

function outgoingRow(w: OutgoingWebhook): Row {
  const path = `${outgoing}/${w.id}`;
  const { failing_since, last_error, last_success_at, skipped } = w.status;
  return {
    key: w.id,
    sign: <Tile name="webhooks" />,
    title: w.url,
    tags: [w.paused ? [words.paused] : failing_since ? [words.failing, "bad"] : [words.active, "good"]],
    details: [last_success_at ? words.lastDelivery(pastTime(last_success_at)) : words.noDelivery, w.backlog && words.waiting(number(w.backlog)), skipped && words.skipped(number(skipped)), w.rooms?.map((r) => `#${r.name}`).join(" ")],
    body: failing_since && <p class="form-error"><bdi>{last_error?.message}</bdi></p>,
    buttons: [{ label: words.test, run: () => test(path) }],
    menu: [
      { label: w.paused ? words.resume : words.pause, run: () => change("PATCH", path, { paused: !w.paused }) },
      failing_since && confirmed(words.skip, w.url, words.skipText, () => change("POST", `${path}/skip`)),
      confirmed(words.newSecret, w.url, words.newSecretText, async () => showSecret(await change("POST", `${path}/secret`))),
      confirmed(common.delete, words.deleteAsk(w.url), words.removeWebhookText, () => change("DELETE", path)),
    ],
  };
}

async function test(path: string): Promise<void> {
  const { delivered, error, status } = await change<OutgoingWebhookTest>("POST", `${path}/test`);
  toast(delivered ? words.testDelivered : words.testFailed(error ?? String(status)));
}

const showSecret = (w: OutgoingWebhook): void => reveal(w.url, words.secret, w.secret!, words.secretHint);

function askOutgoing(): void {
  ask({
    title: words.newOutgoing,
    text: words.outgoingText,
    fields: [{ name: "url", label: words.url, required: true }, ...groups.map((name) => ({ name, label: words.events[name], type: "checkbox" as const, value: "true" }))],
    submit: words.create,
    then: async (v) => {
      const events = groups.filter((name) => v[name] === "true");
      if (events.length === 0) throw new Error(words.noEvents); // the server would take that as all
      showSecret(await change("POST", outgoing, { url: v["url"]!.trim(), events }));
    },
  });
}
