import { afterEach, expect, test, vi } from "vitest";
import { linksIn } from "../../src/features/cards/links.ts";
import { ballotOf } from "../../src/features/polls/ballot.ts";
import { linkedMessage } from "../../src/markdown/message-link.ts";
import { Detail } from "../../src/state/message-details.ts";
import { isEmojiOnly } from "../../src/text/emoji-only.ts";

const room = "R".repeat(26);
const id = "M".repeat(26);

afterEach(() => vi.useRealTimers());

test("only a link to this page names a message", () => {
  for (const path of [id, `thread/${id}`, `thread/${room}/${id}`]) expect(linkedMessage(`http://localhost/#/room/${room}/${path}`)).toEqual({ room, id });
  for (const start of [`http://localhost.invalid/#/room/${room}`, `http://localhost/other/#/room/${room}`, "http://localhost/#/room/.."]) expect(linkedMessage(`${start}/${id}`)).toBeUndefined();
});

test("links in code get no card", () => {
  expect(linksIn("`http://a.invalid`\n- **http://b.invalid** [b](http://b.invalid)")).toEqual(["http://b.invalid/"]);
});

test("a poll needs its data, and 2 to 10 options", () => {
  expect([1, 2, 10, 11].map((n) => ballotOf({ body: `?${"\n- a".repeat(n)}`, data: { klatch: { poll: "single" } } })?.options.length)).toEqual([undefined, 2, 10, undefined]);
  expect(ballotOf({ body: "?\n- a\n- b", data: "poll" })).toBeUndefined();
});

test("only a few emoji are large", () => {
  const large = ["🎉", "❤️ 👍🏽", "👩‍👩‍👧", "🇩🇪", "1️⃣", "☝🏽", ":blob:"];
  expect([...large, "", "1", "#", "©", "ok 🎉", "🎉".repeat(30)].filter(isEmojiOnly)).toEqual(large);
});

test("a flood of votes causes few requests, and the last one shows", async () => {
  vi.useFakeTimers();
  let votes = 0;
  const get = vi.fn(async () => votes);
  const detail = Object.assign(new Detail({ room, id }, "", get), { views: 1 });
  while (votes < 500) {
    votes++;
    void detail.refresh();
    await vi.advanceTimersByTimeAsync(20);
  }
  await vi.runAllTimersAsync();
  expect([detail.result.value, get.mock.calls.length]).toEqual([500, 7]);
});

test("a late response does not bring deleted text back", async () => {
  const detail = new Detail({ room, id }, "", async () => "text");
  const loading = detail.load();
  detail.remove();
  await loading;
  expect(detail.result.value).toBeNull();
});
