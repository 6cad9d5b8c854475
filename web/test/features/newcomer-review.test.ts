import type { Newcomer } from "@klatch/client";
import { expect, test } from "vitest";
import { byFirstPost, NewcomerReview } from "../../src/features/admin/newcomer-review.ts";

const now = Date.parse("2027-01-05T12:00:00Z");
const minutesAgo = (minutes: number): string => new Date(now - minutes * 60_000).toISOString();
const ids = (some: readonly Newcomer[]): string[] => some.map((n) => n.user.id);

function account(n: number, joined = 1, body?: string, posted = joined): Newcomer {
  const id = `U${String(n).padStart(5, "0")}`;
  const post = body === undefined ? {} : { first_post: { id: `M${n}`, room: "R", room_name: "general", at: minutesAgo(posted), body } };
  return { user: { id, username: `user${n}` } as Newcomer["user"], joined_at: minutesAgo(joined), ...post };
}

/** Returns a review of a server whose accounts the test may replace. */
function start(accounts: Newcomer[]) {
  const server = { accounts, reads: 0 };
  const read = async (after: string) => {
    server.reads++;
    const rest = server.accounts.filter((n) => !after || n.user.id < after).sort((a, b) => (a.user.id < b.user.id ? 1 : -1));
    return { items: rest.slice(0, 200), next: rest.length > 200 ? rest[199]!.user.id : null, status: { wait_s: 86_400, banned_networks: 0 } };
  };
  return { server, review: new NewcomerReview(read, () => now) };
}

const crowd = (count: number): Newcomer[] => Array.from({ length: count }, (_, i) => account(i, 1, "spam"));

test("a raid of several pages is selected whole, without those who arrive later", async () => {
  const { server, review } = start(crowd(450));
  await review.refresh();
  const shown = review.snapshot.value!;
  server.accounts.push(account(450, 0, "a question"));
  await review.poll();
  expect([review.snapshot.value, review.news.value]).toEqual([shown, 1]);

  review.select(shown.byPeriod.hour, true);
  expect(await review.current()).toHaveLength(450);
  await review.refresh();
  expect([review.snapshot.value!.all.length, review.selected.value.size, review.news.value]).toEqual([451, 450, 0]);
  expect(review.selected.value.has("U00450")).toBe(false);
});

test("old readers are apart from a raid, and an aged account that posts is in it", async () => {
  const { review } = start([account(1, 9000), account(2, 9000, "spam", 5), account(3, 120, "hello"), account(4, 5)]);
  await review.refresh();
  const { hour, day, earlier } = review.snapshot.value!.byPeriod;
  expect([hour, day, earlier].map(ids)).toEqual([["U00004", "U00002"], ["U00003"], ["U00001"]]);
});

test("a decision shows a later first post, and leaves out whom somebody else has trusted", async () => {
  const { server, review } = start([account(1), account(2, 1, "spam"), account(3, 1, "spam"), account(4, 1, "spam")]);
  await review.refresh();
  review.select(review.snapshot.value!.all, true);
  server.accounts = [account(1, 1, "a question"), account(2, 1, "spam"), account(4, 1, "spam")];
  const groups = byFirstPost(await review.current(), (n) => n.first_post!.body);
  expect(groups.map(([text, authors]) => [text, ids(authors)])).toEqual([["a question", ["U00001"]], ["spam", ["U00004", "U00002"]]]);
  await review.refresh();
  expect([...review.selected.value]).toEqual(["U00004", "U00002"]);
});

test("a long list loads in steps, and a decision reads only as far as its accounts", async () => {
  const { server, review } = start(crowd(1300));
  await review.refresh();
  expect([review.snapshot.value!.all.length, review.snapshot.value!.hasMore]).toEqual([1000, true]);
  review.select([review.snapshot.value!.all[0]!], true);
  server.accounts.pop();
  server.reads = 0;
  expect([await review.current(), server.reads]).toEqual([[], 1]);
  await review.showMore();
  expect([review.snapshot.value!.all.length, review.snapshot.value!.hasMore]).toEqual([1299, false]);
});
