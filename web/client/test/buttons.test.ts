import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { buttonsOf, withButtons, type Interaction, type Notice } from "../src/index.ts";
import { FakeServer, wait } from "./fake-server.ts";

let server: FakeServer;
let frames: object[];

const press = (id: string): Notice => ({ type: "interaction", id, bot: "BOT", room: "R", button: "yes", user: { id: "ANN", username: "ann", display_name: "", role: "user", bot: false } });

beforeEach(() => {
  vi.useFakeTimers();
  server = new FakeServer();
  frames = [];
  server.onFrame = (f) => (["listen", "answer"].includes(f.type) ? (frames.push(f), { type: "ack" }) : undefined);
});
afterEach(() => {
  server.client.close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

test("only valid buttons of bots and system messages count", () => {
  const good = [{ label: "Yes", value: "yes" }, { label: "FAQ", url: "https://example.org" }];
  const data = { klatch: { buttons: [null, 7, { label: {}, value: "x" }, { label: "x" }, { label: "x", url: ["https://a"] }, { label: "x", value: "x", url: "javascript:1" }, ...good] } };
  expect([buttonsOf({ data }, { bot: true }), buttonsOf({ data, system: true }, undefined)]).toEqual([good, good]);
  expect([buttonsOf({ data }, { bot: false }), buttonsOf({ data }, undefined), buttonsOf({ data, stream: "open" }, { bot: true }), buttonsOf({ data: null }, { bot: true })].flat()).toEqual([]);
  expect(() => withButtons([], "text")).toThrow(TypeError);
});

test("an answer waits for the next connection, and a repeat gets it again", async () => {
  const running: Interaction[] = [];
  server.client.onInteraction((i) => new Promise(() => running.push(i)));
  await server.accept();
  server.emit(press("1"));
  await wait(0);
  await server.disconnect();
  running[0]!.answer("done");
  await wait(0);
  await server.accept({ resumed: true });
  server.emit(press("1"));
  await wait(0);
  expect(running).toHaveLength(1);
  expect(frames).toMatchObject([{ type: "listen" }, { type: "listen" }, { type: "answer", id: "1", body: "done" }, { type: "answer", id: "1", body: "done" }]);
});

test("a bot over its rate limit listens later", async () => {
  server.onFrame = (f) => (f.type !== "listen" ? undefined : frames.push(f) > 1 ? { type: "ack" } : { type: "error", code: "rate_limited", retry_after_ms: 200 });
  server.client.onInteraction(() => undefined);
  await server.accept();
  await wait(5000);
  expect(frames).toHaveLength(2);
});

const offer = (label: string) => ({ room: "R", id: "01", body: "Tea?", data: withButtons([{ label, value: "pay" }]) });
const presses = () => server.requests.filter((r) => r.path.endsWith("/press")).map((r) => r.body);

test("only a press of the same version repeats an unanswered one", async () => {
  await server.accept();
  const reacted = { ...offer("Pay 10"), reactions: [] };
  for (const m of [offer("Pay 10"), reacted, offer("Pay 90"), { room: "R", id: "01" }]) await expect(server.client.press(m, "pay")).rejects.toThrow();
  const [first, repeat, other, bare] = presses();
  expect(first!["version"]).toEqual({ body: "Tea?", data: reacted.data });
  expect(repeat).toEqual(first);
  expect(other!["nonce"]).not.toBe(first!["nonce"]);
  expect(bare).not.toHaveProperty("version");
});

test.each([
  [undefined, "text", true],
  [undefined, "data", false],
  ["any", "text", false],
  ["button", "data", true],
  ["button", "label", false],
  ["never", "label", true],
])("under the rule %s, a press after a change of the %s is a repeat: %s", async (rule, change, repeats) => {
  await server.accept();
  const party = (changed: string) => ({
    room: "R",
    id: "01",
    body: changed === "text" ? "3 going" : "2 going",
    data: withButtons([{ label: changed === "label" ? "Join (3)" : "Join", value: "join" }], { going: changed === "data" ? 3 : 2, klatch: { stale_when: rule } }),
  });
  for (const m of [party(""), party(change)]) await expect(server.client.press(m, "join")).rejects.toThrow();
  const [first, second] = presses();
  expect(second!["nonce"] === first!["nonce"]).toBe(repeats);
});

test("a stale press is refused, and is not repeated", async () => {
  await server.accept();
  const fields = [{ field: "version", code: "stale" }];
  server.onRequest = () => Object.assign(new Response(null, { status: 409 }), { text: async () => JSON.stringify({ code: "conflict", errors: fields }) });
  await expect(server.client.press(offer("Pay 10"), "pay")).rejects.toMatchObject({ fields });
  expect(presses()).toHaveLength(1);
});
