import { afterEach, expect, test, vi } from "vitest";
import { OfflineError, ServerError } from "../src/protocol/errors.ts";
import type { Ack, ClientPost } from "../src/protocol/types.ts";
import { maxWaiting, SendQueue } from "../src/sync/send-queue.ts";

const offline = new OfflineError();

afterEach(() => void vi.useRealTimers());

/** A queue on a server that responds as the test says. */
function make() {
  const sent: string[] = [];
  const log: string[] = [];
  const server: { refuse: Error | null; hold: Promise<void> | null } = { refuse: null, hold: null };
  const request = async (f: ClientPost): Promise<Ack> => {
    sent.push(f.nonce ?? "no nonce");
    await server.hold;
    if (server.refuse) throw server.refuse;
    return { id: "01", at: "now" };
  };
  const outbox = new SendQueue(request, {
    sent: (p) => void log.push(`sent ${p.nonce}`),
    failed: (p, error) => void log.push(`failed ${p.nonce}: ${error.message}`),
  });
  return { outbox, sent, log, server };
}

const settle = async (): Promise<void> => {
  for (let i = 0; i < 50; i++) await Promise.resolve();
};
const post = (nonce: string, room = "R") => ({ room, body: "b", nonce });

test("what was not acknowledged goes again, in order, with its nonce (I7)", async () => {
  const o = make();
  o.server.refuse = offline;
  for (const n of ["n1", "n2", "n3"]) o.outbox.add(post(n));
  await settle();
  expect(o.log).toEqual([]);
  o.server.refuse = null;
  o.outbox.resend();
  o.outbox.resend();
  await settle();
  expect(o.log).toEqual(["sent n1", "sent n2", "sent n3"]);
  o.outbox.resend();
  await settle();
  expect(o.sent.filter((n) => n === "n2")).toHaveLength(1);
});

test("a post waits for those before it in its room, not for other rooms", async () => {
  const o = make();
  let free = (): void => undefined;
  o.server.hold = new Promise((done) => (free = done));
  o.outbox.add(post("n1"));
  o.outbox.add(post("n2"));
  o.outbox.add(post("m1", "S"));
  await settle();
  expect(o.sent).toEqual(["n1", "m1"]);
  free();
  await settle();
  expect(o.sent).toEqual(["n1", "m1", "n2"]);
});

test("too fast waits; a refusal fails and lets the next go", async () => {
  const o = make();
  vi.useFakeTimers();
  o.server.refuse = new ServerError("rate_limited", "slow down", 100);
  o.outbox.add(post("n1"));
  await settle();
  expect(vi.getTimerCount()).toBe(1);
  o.server.refuse = new ServerError("forbidden", "not yours");
  o.outbox.add(post("n2"));
  o.outbox.resend();
  await vi.advanceTimersByTimeAsync(99);
  expect(o.sent).toEqual(["n1"]); // neither a new post nor a reconnect shortens the wait
  await vi.advanceTimersByTimeAsync(1);
  await settle();
  expect(o.log).toEqual(["failed n1: not yours", "failed n2: not yours"]);
  o.outbox.resend();
  await settle();
  expect(o.sent).toHaveLength(3);
});

test("what is discarded or cleared is not sent", async () => {
  const o = make();
  o.server.refuse = offline;
  for (const n of ["n1", "n2"]) o.outbox.add(post(n));
  await settle();
  o.outbox.discard("n1");
  o.server.refuse = null;
  o.outbox.resend();
  await settle();
  expect(o.log).toEqual(["sent n2"]);
  o.server.refuse = offline;
  o.outbox.add(post("n3"));
  await settle();
  o.outbox.clear();
  o.server.refuse = null;
  o.outbox.resend();
  await settle();
  expect(o.log).toEqual(["sent n2"]);
});

test("the outbox is bounded: one too many fails at once", async () => {
  const o = make();
  o.server.refuse = offline;
  for (let i = 0; i <= maxWaiting; i++) o.outbox.add(post(`n${i}`));
  await settle();
  expect(o.log).toEqual([`failed n${maxWaiting}: too many messages are waiting`]);
});
