// @vitest-environment happy-dom
import type { Call, Room, User } from "@klatch/client";
import { signal } from "@preact/signals";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { callIn, type CallChanged } from "../../src/features/calls/calls.ts";
import { chosen, pushToTalk } from "../../src/features/calls/in-call/preferences.ts";
import { takeInterrupted } from "../../src/features/calls/reload.ts";
import { current, join, leave } from "../../src/features/calls/session.ts";
import { playOnce, playTone } from "../../src/features/calls/tones.ts";
import { Chat } from "../../src/state/chat.ts";
import { http } from "../../src/state/http.ts";
import { connecting, DisconnectReason, rooms } from "./fake-livekit.ts";

vi.mock("livekit-client", () => import("./fake-livekit.ts"));
vi.mock("../../src/features/calls/calls.ts", () => ({ callIn: vi.fn() }));
vi.mock("../../src/features/calls/tones.ts", () => ({ playOnce: vi.fn(), playTone: vi.fn() }));

class DeviceTrack extends EventTarget {
  readyState = "live";
  constructor(readonly kind: string) {
    super();
  }
  stop = () => void (this.readyState = "ended");
}

let chat: Chat;
let call: Call;
let tracks: DeviceTrack[];
let tones = 0;
const frame = signal<Partial<CallChanged>>();
/** Runs during each getUserMedia, which it may delay or fail. */
const prompting = vi.fn<(constraints: MediaStreamConstraints) => unknown>();

const userOf = (id: string) => ({ id, username: id, display_name: `Name of ${id}` }) as User;
const room = () => rooms.at(-1)!;
const live = () => tracks.filter((t) => t.readyState === "live").map((t) => t.kind);
const sent = () => [...room().published.values()].filter((t) => !t.isMuted).map((t) => t.source);
const part = (id: string) => document.querySelector<HTMLElement>(`[data-testid=call-${id}]`);
const state = () => [current.value?.status, part("problem")?.dataset["cause"]].filter(Boolean).join(" ");

/** Does something, and lets time pass. */
async function after(action: () => unknown, ms = 200): Promise<void> {
  action();
  await vi.dynamicImportSettled();
  await vi.advanceTimersByTimeAsync(ms);
}
const joinRoom = (id = "cafe") => after(() => join(chat, id));
const click = (id: string) => after(() => part(id)!.click());

function holdOnce(step: typeof connecting | typeof prompting): () => void {
  let release: () => void;
  step.mockReturnValueOnce(new Promise<void>((resolve) => (release = resolve)));
  return () => release();
}

beforeEach(() => {
  vi.useFakeTimers();
  [call, tracks, rooms.length, frame.value] = [{ may: "speak", limit: 100, participants: [] }, [], 0, undefined];
  pushToTalk.value = chosen.microphone.value = "";
  const getUserMedia = async (constraints: MediaStreamConstraints) => {
    await prompting(constraints);
    const track = new DeviceTrack(constraints.audio ? "audio" : "video");
    tracks.push(track);
    return { getTracks: () => [track] };
  };
  vi.stubGlobal("navigator", { mediaDevices: Object.assign(new EventTarget(), { getUserMedia, enumerateDevices: async () => [] }) });
  vi.stubGlobal("fetch", async () => ({ status: 502 }));
  vi.spyOn(http, "request").mockImplementation(async () => ({ ...call }));
  vi.mocked(callIn).mockImplementation(() => frame.value as CallChanged);
  vi.mocked(playTone).mockImplementation(() => (tones++, () => tones--));
  chat = new Chat(vi.fn());
  chat.store.setMe(userOf("me"));
  chat.store.restore([{ id: "direct", name: "", direct: true, role: "member" } as Room], [userOf("me"), userOf("bob")], []);
  vi.spyOn(chat.store, "others").mockReturnValue(["bob"]);
  chat.phase.value = "in";
});

afterEach(async () => {
  await after(leave);
  expect([live(), tones, part("dock"), rooms.filter((r) => r.state !== "disconnected")]).toEqual([[], 0, null, []]);
  vi.resetAllMocks();
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

const endings = { "leaving": leave, "signing out": () => (chat.phase.value = "out"), "another user": () => chat.store.setMe(userOf("eve")) };
for (const [stage, step] of Object.entries({ connect: connecting, prompt: prompting })) {
  test.each(Object.entries(endings))(`%s during the ${stage} leaves nothing open`, async (_, end) => {
    const release = holdOnce(step);
    await joinRoom();
    await after(end);
    await after(release);
    expect([state(), live(), rooms.map((r) => [r.state, r.published.size])]).toEqual(["", [], step === prompting ? [] : [["disconnected", 0]]]);
  });

  test(`a switch during the ${stage} sends only to the new call`, async () => {
    const release = holdOnce(step);
    await joinRoom();
    await joinRoom("other");
    await after(release);
    expect([current.value, live(), rooms.map((r) => r.published.size)]).toEqual([{ room: "other", status: "connected" }, ["audio"], step === prompting ? [1] : [0, 1]]);
  });

  test(`muting during the ${stage} holds`, async () => {
    const release = holdOnce(step);
    await joinRoom();
    await click("mute");
    await after(release);
    expect([state(), sent()]).toEqual(["connected", []]);
  });
}

test.each([
  ["NotAllowedError", "Permission denied", "denied"],
  ["NotAllowedError", "Permission denied by system", "system"],
  ["NotFoundError", "", "missing"],
  ["NotReadableError", "", "occupied"],
])("after %s %s the user listens, and can try again", async (name, message, cause) => {
  prompting.mockRejectedValueOnce({ name, message });
  await joinRoom();
  expect(state()).toBe(`connected ${cause}`);
  await click("mute");
  expect([state(), sent()]).toEqual(["connected", ["microphone"]]);
});

test("a Permissions-Policy and plain HTTP are named without a prompt", async ({ onTestFinished }) => {
  Object.assign(document, { featurePolicy: { allowsFeature: () => false } });
  onTestFinished(() => void Object.assign(document, { featurePolicy: undefined }));
  await joinRoom();
  expect(state()).toBe("connected policy");
  vi.stubGlobal("navigator", {});
  await joinRoom("other");
  expect([state(), part("screen"), prompting.mock.calls]).toEqual(["connected insecure", null, []]);
});

test.each(["forbidden", "archived", "removed", "cannot_post", "full", "busy", "slow_mode"] as const)("the refusal %s opens no connection", async (reason) => {
  call = { ...call, may: "nothing", reason };
  await joinRoom();
  expect([state(), rooms]).toEqual([`failed ${reason}`, []]);
});

test("a failure after signalling is one of media", async () => {
  connecting.mockImplementation((r) => (r.emit("signalConnected"), Promise.reject(new Error("timeout"))));
  await joinRoom();
  expect([state(), live()]).toEqual(["failed media", []]);
});

test("without signalling, devices stop at once and negotiation waits", async () => {
  await joinRoom();
  await click("camera");
  await after(() => room().enter("signalReconnecting"), 600_000);
  await click("camera");
  await click("mute");
  expect([state(), live(), sent()]).toEqual(["reconnecting", ["audio"], ["camera"]]);
  await after(() => room().enter("connected"));
  expect([state(), sent(), rooms.length]).toEqual(["connected", [], 1]);
});

test("a rejoin waits for LiveKit, and keeps mute and camera without a prompt", async () => {
  await joinRoom();
  await click("camera");
  await click("mute");
  connecting.mockRejectedValue(new Error("502"));
  await after(() => room().drop(DisconnectReason.SERVER_SHUTDOWN), 120_000);
  expect(state()).toBe("reconnecting");
  await after(() => connecting.mockReset(), 3000);
  expect([state(), sent(), tracks.length]).toEqual(["connected", ["camera"], 2]);
});

test.each([
  ["a second tab", "replaced", () => room().drop(DisconnectReason.DUPLICATE_IDENTITY)],
  ["a long sleep", "lost", () => vi.setSystemTime(Date.now() + 3_600_000)],
  ["a long outage", "lost", () => room().enter("reconnecting")],
])("%s ends the call, and a retry stays muted", async (_, cause, end) => {
  await joinRoom();
  await click("mute");
  await after(end, 31 * 60_000);
  expect([state(), live(), rooms.length]).toEqual([`failed ${cause}`, [], 1]);
  await click("retry");
  expect([state(), sent()]).toEqual(["connected", []]);
});

test("a removed user who still may join does so once", async () => {
  await joinRoom();
  await after(() => room().drop(DisconnectReason.PARTICIPANT_REMOVED));
  expect([state(), sent()]).toEqual(["connected", ["microphone"]]);
  await after(() => room().drop(DisconnectReason.PARTICIPANT_REMOVED));
  expect([state(), live(), rooms.length]).toEqual(["failed lost", [], 2]);
});

test("a withdrawn permission releases the devices, and its return turns nothing on", async () => {
  const permit = (on: boolean) => after(() => room().emit("participantPermissionsChanged", (room().localParticipant.permissions.canPublish = on)));
  await joinRoom();
  await click("camera");
  call = { ...call, may: "listen", reason: "cannot_post" };
  await permit(false);
  expect([state(), live()]).toEqual(["connected cannot_post", []]);
  await permit(true);
  expect([state(), live(), sent()]).toEqual(["connected allowed", [], []]);
});

test("an unplugged microphone gives way to the default, and stays muted and remembered", async () => {
  chosen.microphone.value = "headset";
  await joinRoom();
  await click("mute");
  prompting.mockRejectedValueOnce({ name: "OverconstrainedError" });
  await after(() => tracks[0]!.dispatchEvent(new Event("ended")));
  expect(prompting.mock.calls.map(([c]) => JSON.stringify(c).includes("headset"))).toEqual([true, true, false]);
  expect([live(), sent(), localStorage.getItem("klatch.call.microphone")]).toEqual([["audio"], [], "headset"]);
});

test("push to talk ignores typing, and ends with the window's focus", async () => {
  const space = (target: Element) => after(() => target.dispatchEvent(new KeyboardEvent("keydown", { key: " ", bubbles: true })));
  pushToTalk.value = "on";
  await joinRoom();
  await space(document.body.appendChild(document.createElement("textarea")));
  expect(sent()).toEqual([]);
  await space(document.body);
  expect(sent()).toEqual(["microphone"]);
  await after(() => window.dispatchEvent(new Event("blur")));
  expect(sent()).toEqual([]);
});

test("blocked autoplay gets a button", async () => {
  connecting.mockImplementation((r) => (r.canPlaybackAudio = false));
  await joinRoom();
  await click("play");
  expect(part("play")).toBeNull();
});

test("unmuting also starts blocked audio", async () => {
  connecting.mockImplementation((r) => (r.canPlaybackAudio = false));
  await joinRoom();
  await click("mute");
  await click("mute");
  expect(part("play")).toBeNull();
});

test("a full call costs one request for names, a few videos and no microphone", async () => {
  const ids = Array.from({ length: 99 }, (_, i) => `user${i}`);
  chat.store.setBlocked(["user98"]);
  connecting.mockImplementation((r) => ids.forEach((id) => r.add(id)));
  await joinRoom();
  await after(() => (call.participants = ids.map((id) => ({ user: userOf(id) }))), 60_000);
  expect([state(), live(), room().subscribed("microphone"), room().subscribed("camera")]).toEqual(["connected crowded", [], 98, 0]);
  expect(http.request).toHaveBeenCalledTimes(2);
  expect(part("dock")!.textContent).toContain("Name of user0");
  await click("expand");
  expect([room().subscribed("camera"), document.querySelectorAll("video").length]).toEqual([4, 4]);
});

test("one arrival is announced by name, and several by their total", async () => {
  await after(() => join(chat, "cafe"), 4000);
  await after(() => room().add("bob"), 3000);
  expect(part("dock")!.textContent).toContain("Name of bob joined");
  await after(() => ["a", "b", "c"].forEach((id) => room().add(id)), 3000);
  expect(part("dock")!.textContent).toContain("5 in the call");
});

test.each(["unanswered", "quiet", "declined"])("a direct call rings back until nobody is awaited (%s)", async (cause) => {
  await joinRoom("direct");
  await after(() => (frame.value = { id: "line", by: "me", unanswered: true, waiting: ["bob"] }));
  expect([state(), tones]).toEqual(["connected", 1]);
  await after(() => (frame.value = { id: "line", by: "me", unanswered: true, [cause]: true }));
  expect([state(), tones, live()]).toEqual([`failed ${cause}`, 0, []]);
});

test("calling again waits for the end of the previous call", async () => {
  call.id = "line";
  await joinRoom("direct");
  expect(rooms).toEqual([]);
  await after(() => delete call.id, 1000);
  expect(state()).toBe("connected");
});

const departures = () => vi.mocked(http.request).mock.calls.flatMap(([, path, body]) => (path.endsWith("/leave") ? [body] : []));

test("only the server ends a direct call, and each arrival has a sound", async () => {
  await joinRoom("direct");
  await after(() => room().add("bob"));
  await after(() => room().remove("bob", DisconnectReason.CLIENT_INITIATED), 20_000);
  expect(part("deserted")).not.toBeNull();
  await after(() => room().add("bob"));
  expect([state(), part("deserted"), vi.mocked(playOnce).mock.calls.length]).toEqual(["connected", null, 2]);
  call.previous = "line";
  await after(() => room().drop(DisconnectReason.PARTICIPANT_REMOVED));
  expect([state(), live(), rooms.length, departures()]).toEqual(["", [], 1, []]);
});

test("Leave is reported, but not from a tab that was replaced", async () => {
  call.previous = "earlier";
  await joinRoom("direct");
  await after(() => room().drop(DisconnectReason.DUPLICATE_IDENTITY));
  await click("retry");
  await click("leave");
  expect(departures()).toEqual([{ previous: "earlier" }]);
});

test.each([
  ["reload", "me", 5000, true],
  ["reload", "me", 31_000, false],
  ["reload", "eve", 5000, false],
  ["back_forward", "me", 5000, false],
])("a %s as %s after %i ms returns to the call: %s", async (type, user, ms, returns) => {
  await joinRoom("direct");
  await click("mute");
  await after(() => window.dispatchEvent(new Event("pagehide")), ms);
  vi.spyOn(performance, "getEntriesByType").mockReturnValue([{ type } as PerformanceNavigationTiming]);
  expect(takeInterrupted(user)).toEqual(returns ? expect.objectContaining({ room: "direct", muted: true, previous: "" }) : undefined);
  expect([takeInterrupted(user), departures(), live()]).toEqual([undefined, [], []]);
});

test("a return after the end of its call opens no microphone", async () => {
  call.previous = "line";
  await after(() => join(chat, "direct", false, ""));
  expect([state(), tracks, rooms]).toEqual(["", [], []]);
});

test("the connection waits for the prompt, and says so", async () => {
  const release = holdOnce(prompting);
  await after(() => join(chat, "cafe"), 5000);
  expect([state(), rooms]).toEqual(["connecting prompt", []]);
  await after(release);
  expect([state(), sent()]).toEqual(["connected", ["microphone"]]);
});

test("the screen stays on during a call, also after the tab was hidden", async () => {
  const locks = new Set<object>();
  const request = async () => {
    const lock = { release: async (): Promise<boolean> => locks.delete(lock) };
    locks.add(lock);
    return lock;
  };
  Object.assign(navigator, { wakeLock: { request } });
  await joinRoom();
  expect(locks.size).toBe(1);
  locks.clear();
  await after(() => document.dispatchEvent(new Event("visibilitychange")));
  expect(locks.size).toBe(1);
  await click("leave");
  expect(locks.size).toBe(0);
});
