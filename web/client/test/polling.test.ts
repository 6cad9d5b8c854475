import { afterEach, expect, test, vi } from "vitest";
import { PollingLine } from "../src/transport/polling.ts";

afterEach(() => vi.unstubAllGlobals());

/** A server that has packets for each poll, then ends the session. */
function serve(polls: string[]): string[] {
  const posted: string[] = [];
  vi.stubGlobal("fetch", (_: string, init: RequestInit) => {
    if (init.method === "POST") posted.push(init.body as string);
    const packets = init.method === "POST" ? "ok" : polls.shift();
    return Promise.resolve(new Response(packets ?? "", { status: packets === undefined ? 400 : 200 }));
  });
  return posted;
}

test("frames travel as events and acknowledgements of Socket.IO", async () => {
  const posted = serve([
    '0{"sid":"S"}',
    '40{"sid":"s","pid":"P"}\x1e42["ready",{"cursor":"c1"},"c1"]\x1e2',
    '437[{"ok":true,"id":"M"}]\x1e438[{"ok":false,"error":{"code":"forbidden","message":"no"}}]\x1e42["pong",{}]',
  ]);
  const heard: unknown[] = [];
  const line = new PollingLine("/socket.io/");
  const closed = new Promise<number>((done) => (line.onclose = (e) => done(e.code)));
  line.onmessage = (e) => void heard.push(JSON.parse(e.data));
  line.onopen = () => {
    line.send('{"type":"hello"}');
    line.send('{"type":"post","ref":7,"room":"R","body":"hi"}');
  };
  expect(await closed).toBe(1006);
  expect(heard).toEqual([
    { type: "ready", cursor: "c1" },
    { type: "ack", ref: 7, id: "M" },
    { type: "error", ref: 8, code: "forbidden", message: "no" },
    { type: "pong" },
  ]);
  expect(posted.join("\x1e").split("\x1e")).toEqual(['40{"markers":"direct"}', '427["post",{"room":"R","body":"hi"}]', "3"]);
});
