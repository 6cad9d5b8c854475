// @vitest-environment happy-dom
// A frame that a crowd receives makes the page send nothing but read markers before its turn, and the frequent ones nothing at all.

import type { Message, Notice, ServerFrame } from "@klatch/client";
import { InboxLoader } from "@klatch/client/core";
import { render } from "preact";
import { afterEach, expect, test, vi } from "vitest";
import { FakeServer, wait } from "../../client/test/fake-server.ts";
import { at, me, message, room } from "../../client/test/make.ts";
import { callSlots, keepCallFrames } from "../../src/features/calls/slot.ts";
import { startCalls } from "../../src/features/calls/start.tsx";
import { Notifier } from "../../src/features/notifications/notifier.ts";
import { followPins } from "../../src/features/pins/pins.ts";
import { App } from "../../src/features/shell/app.tsx";
import { Chat } from "../../src/state/chat.ts";
import { http } from "../../src/state/http.ts";
import { parseRoute, route } from "../../src/state/route.ts";

const id = (n: number): string => String(n).padStart(26, "0");
const [hall, other, unloaded, mention, poll, link, quotation, root, reply, fresh] = [1, 2, 3, 4, 5, 6, 7, 8, 9, 20].map(id) as [string, string, string, string, string, string, string, string, string, string];
const bob = { ...me, id: "OTHER", username: "bob", display_name: "Bob" };
const post = (id: string, more: Partial<Message> = {}): Message => message(id, { room: hall, ...more });
const ballot = { body: "Tea?\n- yes\n- no", data: { klatch: { poll: "single" } } };
const linkTo = (message: string): string => `${location.origin}/#/room/${hall}/${message}`;
const thread = { replies: 300, last: { id: reply, at }, participants: [bob.id] };
const rooms = [hall, other].map((id) => room({ id, name: `room${id}`, members: 5000, last: { id: root, at }, ...(id === hall ? { last_read: root } : { unread: 5, mentions: 1 }) }));
const history = [
  post(mention, { body: "@room @team :party:", everyone: true, mentions: [bob.id] }),
  post(poll, ballot),
  post(link, { body: "https://tea.example" }),
  post(quotation, { body: linkTo(mention) }),
  post(root, { thread }),
];
const replies = [post(reply, { reply_to: root, thread_only: true })];
const state = { following: true, unread: 1, mentions: 0 };

/** A frame has examples as a crowd receives it, or the reason why none does. */
type Examples = { [F in ServerFrame as F["type"]]: Omit<F, "type">[] | "one connection" | "one user" | "small rooms" };

const ofEach = [...[...history, ...replies].map(({ room, id }) => ({ room, id })), { room: other, id: unloaded }];
const news: Partial<Message>[] = [
  { user: "UNKNOWN" },
  { body: "@room", everyone: true, at: new Date().toISOString() },
  { body: "@room", everyone: true, reply_to: root, thread_only: true },
  { body: "@staff", mentions: [me.id, ...Array.from({ length: 30 }, (_, i) => `U${i}`)], reply_to: root },
  { body: "@cy #elsewhere :new:", mentions: ["CY"] },
  { reply_to: unloaded },
  { body: `https://coffee.example ${linkTo(unloaded)}` },
  ballot,
  { body: "@room", everyone: true, data: { klatch: { ask: {} } } },
  { event: "call", user: "UNKNOWN" },
  { system: true, data: { klatch: { buttons: [{ label: "Yes", value: "yes" }] } } },
  { room: other, id: unloaded },
];

const examples: Examples = {
  ack: "one connection",
  error: "one connection",
  pong: "one connection",
  first_room: "one connection",
  ready: "one connection",
  reset: "one connection",
  block_changed: "one user",
  link_preview_changed: "small rooms",
  member_joined: "small rooms",
  member_left: "small rooms",
  notification_settings_changed: "one user",
  pause_changed: "one user",
  poll_changed: "small rooms",
  read: "small rooms",
  room_created: "one user",
  room_preferences_changed: "one user",
  later_changed: "one user",
  saved_changed: "one user",
  seen_changed: "one user",
  thread_changed: "one user",
  trusted: "one user",
  activity_changed: [{ room: hall, id: root }, { room: hall, id: unloaded, crowd: true }],
  ask_reminded: [{ room: hall, id: unloaded, at: new Date().toISOString() }],
  call_changed: [hall, other].flatMap((room) => [{ room, count: 40, id: fresh, by: "UNKNOWN", users: [{ ...bob, id: "NEW" }] }, { room, count: 0 }]),
  categories_changed: [{}],
  checkpoint: [{ cursor: "c2" }],
  community_changed: [{}],
  delta: [{ room: hall, id: fresh, offset: 0, text: "#elsewhere" }],
  emoji_changed: [{}],
  groups_changed: [{}],
  guests_changed: [{ room: hall, guests: 3 }, { room: other, guests: 0 }],
  link_preview: [{ room: hall, id: link, preview: { url: "https://tea.example", title: "Tea" } }, { room: hall, id: link }],
  message: news.map((more, i) => post(id(20 + i), more)),
  message_data: ofEach.map((m) => ({ ...m, data: ballot.data })),
  message_deleted: ofEach,
  message_details: [{ room: hall, id: fresh, quotes: [post(unloaded, { user: "UNKNOWN" })] }],
  message_edited: [...ofEach, { room: hall, id: unloaded, stream: "finished" as const }].map((m) => ({ ...m, user: bob.id, body: "@cy @room https://new.example", mentions: ["CY"], everyone: true, edited_at: at })),
  messages_expired: [{ room: other, before: poll }, { room: hall, before: link }, { room: hall, before: fresh }],
  names_changed: [{ room: hall }],
  pin_changed: [{ room: hall, id: unloaded, pinned: true, by: "UNKNOWN" }, { room: hall, id: mention, pinned: false }],
  poll_results: [{ room: hall, id: poll, version: "other", closed: true, voters: 3, votes: [1, 2] }],
  presence: [{ room: hall, online: 4000 }, { user: bob.id, status: "offline" }],
  profile_changed: [{ user: bob.id, profile: { status: "Away" } }, { user: bob.id }],
  reaction: [{ room: hall, id: link, user: "UNKNOWN", emoji: ":new:", count: 1 }],
  reaction_count: [{ room: hall, id: link, emoji: "👍", count: 7 }, { room: hall, id: link, emoji: ":new:", count: 7 }],
  retention_changed: [{}, { room: hall }],
  room_deleted: [other, hall].map((id) => ({ id, room: id })),
  room_updated: [{ members: 5001 }, { announcement: true, slow_mode_s: 5 }, { archived: true }].map((more) => ({ ...rooms[0]!, ...more })),
  interaction: "one connection",
  signal: [{ room: hall, user: "UNKNOWN", name: "klatch.typing", data: root }],
  thread_updated: [root, link].map((id) => ({ room: hall, id, thread: { ...thread, participants: ["UNKNOWN"] } })),
  typing: [{ room: hall, count: 12 }],
  user_updated: [{ ...bob, display_name: "Robert" }],
};

/** By the last part of the path. */
const responses: Record<string, unknown> = {
  messages: { items: history, prev: null, next: null, users: [bob], details: { quotes: [history[0]], polls: { [poll]: { question: "Tea?", options: [], multiple: false, closed: false, voters: 0, version: "v" } } } },
  replies: { items: replies, prev: null, next: null, details: {} },
  [root]: history.at(-1),
  members: { items: [me, bob].map((u) => ({ ...u, room_role: "member", status: "online" })), people: [], next: null },
  inbox: { items: rooms.map((r) => ({ ...r, active_at: at, last_message: history.at(-1) })), next: null },
  pins: { items: [{ message: history[0], at }], users: [] },
  saved: { items: [], ids: [mention], next: null },
  "link-preview": { preview: { url: "https://tea.example", title: "Tea", image: "data:image/jpeg;base64," } },
  rights: { rights: ["post", "react"] },
  preferences: { notifications: {}, rooms: [] },
  blocks: { users: [], rooms: [] },
  people: { items: [{ user: me }] },
  ...Object.fromEntries(["categories", "seen", "later", "pause", "community", "retention", "names", "joined", "emoji"].map((name) => [name, { items: [] }])),
};

function respond(path: string): object {
  const body = responses[path.split("?")[0]!.split("/").at(-1)!];
  return body ? { status: 200, body } : { status: 404, body: { code: "not_found" } };
}

async function settle(): Promise<void> {
  for (const ms of [200, 200, 6000]) {
    await wait(ms);
    await vi.dynamicImportSettled();
  }
}

const period = 15_000; // for 5,000 members

let close = (): void => undefined;

afterEach(() => {
  close();
  delete responses["poll"];
  localStorage.clear();
  vi.clearAllTimers();
  vi.useRealTimers();
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

const views = ["members", "thread", "activity", "pins", "saved"] as const;

/** Opens the large room with all that the page and the widget keep current. `sent` returns what it has sent since the last call. */
async function open(view: (typeof views)[number]) {
  vi.useFakeTimers();
  vi.spyOn(Math, "random").mockReturnValue(0.999); // the last turn
  vi.spyOn(document, "hasFocus").mockReturnValue(true);
  vi.spyOn(console, "info").mockReturnValue(); // that IndexedDB is missing
  const server = new FakeServer({ autoConnect: false });
  const activity = { items: [{ kind: "thread", message: replies[0], root: history.at(-1), state, unread: true }, { kind: "mention", message: history[0], unread: false }], next: null, rooms: [] };
  server.onFrame = (f) => (f.ref ? { type: "ack", ...(f.type === "get" ? { responses: (f["paths"] as string[]).map(respond) } : activity) } : undefined);
  const chat = new Chat(() => undefined, undefined, { url: http.url, http });
  followPins(chat);
  keepCallFrames(chat);
  const page = document.body.appendChild(document.createElement("div"));
  close = () => {
    render(null, page);
    page.remove();
    callSlots.value = undefined;
    chat.signOut("expired");
  };
  route.value = view === "activity" ? parseRoute("#/activity") : parseRoute(`#/room/${hall}${view === "thread" ? `/thread/${root}` : ""}`);
  void chat.client.connect();
  await server.accept({ rooms, watching: true, crowd: true, features: ["calls"] });
  startCalls(chat);
  const notifier = new Notifier(chat);
  chat.client.on("message_complete", (m) => notifier.arrived(m));
  chat.client.core.part(InboxLoader).watch();
  render(<App chat={chat} />, page);
  await settle();
  page.querySelector<HTMLElement>({ members: "[aria-controls=members][aria-expanded=false]", pins: ".pins-button", saved: "[data-testid=later-link]" }[view as string] ?? "none")?.click();
  await settle();
  expect(page.querySelector(`[data-testid=${view}]`)).not.toBeNull();
  const sent = (): unknown[] => [...server.requests.splice(0), ...server.socket.sent.splice(0).filter((f) => !["read", "read_thread", "ping"].includes(f.type))];
  sent();
  return { server, chat, page, sent };
}

const cases = Object.entries(examples).flatMap(([type, all]) => (typeof all === "string" ? [] : views.map((view) => ({ type, view, frames: all.map((fields) => ({ ...fields, type }) as Notice) }))));

test.each(cases)("$type causes no request before its turn beside the view of $view", async ({ view, frames }) => {
  const { server, sent } = await open(view);
  for (const frame of frames) {
    server.emit(frame);
    await settle();
    expect(sent(), JSON.stringify(frame)).toEqual([]);
    await wait(period);
    await settle();
    sent();
  }
});

test("an untouched page loads what is outdated in one frame a period, however many events arrive", async () => {
  const { server, sent } = await open("members");
  for (let second = 0; second < 50; second++) {
    server.emit({ type: "groups_changed" }, { type: "categories_changed" });
    await wait(1100);
  }
  const frames = sent();
  expect(frames[0]).toMatchObject({ type: "get", paths: ["/groups/names", "/me/categories"] });
  expect(frames.length).toBeLessThanOrEqual(6); // an event may fall into the moment after each turn
});

test("forwards, emoji, names, previews without an image and the room's size need no request", async () => {
  const { server, page, sent } = await open("members");
  server.emit(
    { type: "message_details", room: hall, id: fresh, linked: post(unloaded, { room: other, body: "the original" }) },
    { ...post(fresh, { body: `@room :new:\n${location.origin}/#/room/${other}/${unloaded}`, everyone: true }), type: "message" },
    { type: "emoji_changed", name: "new", url: "new.png" },
    { ...bob, type: "user_updated", display_name: "Robert" },
    { type: "link_preview", room: hall, id: link, preview: { url: "https://tea.example", title: "Brewing" }, no_image: true },
    { ...rooms[0]!, type: "room_updated", members: 5001 },
  );
  await settle();
  for (const text of ["the original", "Robert", "Brewing", "new.png"]) expect(page.innerHTML).toContain(text);
  await wait(2 * period);
  expect(sent()).toEqual([]);
});

test("the number of guests needs no request, however many people join", async () => {
  const { server, page, sent } = await open("thread");
  const notes = () => [...page.querySelectorAll("[data-testid=guests]")].map((note) => note.textContent);
  for (let i = 1; i <= 40; i++) {
    server.emit({ ...rooms[0]!, type: "room_updated", members: 5000 + i }, { type: "guests_changed", room: hall, guests: i });
    await wait(1000);
  }
  await settle();
  expect(notes()).toEqual(["40 guests can read this.", "40 guests can read this."]);
  server.emit({ type: "guests_changed", room: hall, guests: 0 });
  await wait(period);
  expect(notes()).toEqual([]);
  expect(sent()).toEqual([]);
});

test("names that the server has not sent are read at the next turn", async () => {
  const { server, page } = await open("thread");
  const before = responses["people"];
  responses["people"] = { items: [{ user: { ...bob, display_name: "Robert" } }] };
  server.emit({ type: "names_changed", room: hall });
  await wait(period);
  await settle();
  responses["people"] = before;
  expect(page.textContent).toContain("Robert");
});

test("what no event reports is read within ten minutes", async () => {
  const { server, sent } = await open("thread");
  server.emit({ ...rooms[0]!, type: "room_updated", members: 5001 });
  for (let i = 0; i < 60; i++) {
    server.emit({ type: "checkpoint", cursor: "c2" });
    await wait(10_000);
  }
  expect(sent()).toMatchObject([{ paths: [expect.stringContaining(`around=${mention}`)] }, { paths: [`/rooms/${hall}/rights`] }]);
});

test("a preview's image arrives without an action", async () => {
  const { server, page } = await open("members");
  server.emit({ type: "link_preview", room: hall, id: link, preview: { url: "https://tea.example", title: "Tea" } });
  await wait(period);
  await settle();
  expect(page.querySelector(".link-card img")).not.toBeNull();
});

test.each([[true, [0, 1, 2]], [false, [2]]])("a click after a poll's edit adds to the votes that still count: %s", async (kept, options) => {
  const { server, page, sent } = await open("members");
  const results = (version: string, ...mine: boolean[]) => ({ question: "Tea?", multiple: true, closed: false, voters: 2, version, options: mine.map((me) => ({ text: "", votes: 1, me, users: [] })) });
  const buttons = () => [...page.querySelectorAll<HTMLElement>(`[data-id="${fresh}"] .poll-option`)];
  responses["poll"] = results("v1", true, true);
  server.emit({ ...post(fresh, { ...ballot, data: { klatch: { poll: "multiple" } } }), type: "message" }, { type: "poll_changed", room: hall, id: fresh });
  await settle();
  responses["poll"] = results("v2", kept, kept, false);
  server.emit({ type: "message_edited", room: hall, id: fresh, user: bob.id, body: `${ballot.body}\n- later`, edited_at: at }, { type: "poll_results", room: hall, id: fresh, version: "v2", closed: false, voters: 2, votes: [1, 1, 1] });
  await settle();
  expect(buttons().map((b) => b.getAttribute("aria-pressed"))).toEqual(["true", "true", "false"]);
  buttons()[2]!.click();
  await settle();
  expect(sent()).toContainEqual(expect.objectContaining({ type: "vote", data: { options, version: "v2" } }));
});

test("the next action loads what is outdated, in one frame", async () => {
  const { server, page, sent } = await open("members");
  server.emit({ type: "groups_changed" }, { type: "emoji_changed" }, { ...rooms[0]!, type: "room_updated" }, { ...post(fresh, { reply_to: unloaded }), type: "message" });
  await settle();
  page.click();
  await settle();
  expect(sent()).toMatchObject([{ type: "get", paths: ["/groups/names", "/emoji", `/rooms/${hall}/rights`, `/rooms/${hall}/messages/${unloaded}`] }]);
});

test("reading a message or a reply to everybody causes only the markers", async () => {
  const { server, chat, sent } = await open("thread");
  server.emit({ ...post(fresh, { reply_to: root }), type: "message" }, { type: "thread_updated", room: hall, id: root, thread });
  chat.client.markRead(hall);
  void chat.activity.value!.readThread(hall, root, fresh);
  await settle();
  expect(server.socket.sent.map((f) => f.type).sort()).toEqual(["read", "read_thread"]);
  server.emit({ type: "read", room: hall, user: me.id, id: fresh }, { type: "thread_changed", room: hall, id: root, last_read: fresh });
  await settle();
  expect(sent()).toEqual([]);
});

test("a message that names the user loads at once", async () => {
  const { server, sent } = await open("members");
  server.emit({ ...post(fresh, { reply_to: root, thread_only: true, mentions: [me.id] }), type: "message" });
  await settle();
  expect(sent()).toMatchObject([{ type: "activity" }]);
});

test.each(["members", "activity", "pins"] as const)("deleted text leaves the view of %s without a request", async (view) => {
  const { server, page } = await open(view);
  expect(page.textContent).toContain("@team");
  server.emit({ type: "message_deleted", room: hall, id: mention });
  await settle();
  expect(page.textContent).not.toContain("@team");
});

test("a poll shows the votes that arrived before it", async () => {
  const { server, page, sent } = await open("members");
  server.emit({ type: "poll_results", room: hall, id: fresh, version: "v", closed: false, voters: 3, votes: [1, 2] }, { ...post(fresh, ballot), type: "message" });
  await settle();
  expect([...page.querySelectorAll(`[data-id="${fresh}"] .poll-option b`)].map((b) => b.textContent)).toEqual(["1", "2"]);
  expect(sent()).toEqual([]);
});
