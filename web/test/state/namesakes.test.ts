import type { Notice, User } from "@klatch/client";
import { signal } from "@preact/signals";
import { afterEach, expect, test, vi } from "vitest";
import { FakeServer, wait } from "../../client/test/fake-server.ts";
import { me, message, room } from "../../client/test/make.ts";
import { followAuthors } from "../../src/state/authors.ts";
import { UserNames } from "../../src/state/user-names.ts";
import { outline } from "../../src/text/lookalike.ts";

const user = (username: string, display_name: string): User => ({ ...me, id: username.toUpperCase(), username, display_name });
const rooms = [room({ id: "A" }), room({ id: "B" })];

let close = (): void => undefined;

afterEach(() => {
  close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Opens a room in which only Mallory has written. `read` returns the last parts of the paths that were read since its last call. */
async function open(change: { name?: string; member?: boolean; fails?: boolean } = {}) {
  vi.useFakeTimers();
  const [ada, mallory] = [user("ada", "Ada Lovelace"), user("mallory", change.name ?? "Mallory")];
  const members = change.member === false ? [ada] : [ada, mallory];
  const alike = (u: User, name: string): boolean => outline(u.display_name) === outline(name);
  const paths: string[] = [];
  const respond = (path: string): object => {
    const { pathname, searchParams } = new URL(path, "http://localhost");
    const kind = pathname.split("/").at(-1)!;
    const names = searchParams.getAll("name");
    const bodies: Record<string, object | undefined> = {
      messages: { items: [message("1", { room: "A", user: mallory.id })], users: [mallory], prev: null },
      members: { items: members },
      people: { items: [{ user: mallory }] },
      blocks: { users: [], rooms: [] },
      namesakes: change.fails ? undefined : names.length > 0 ? { items: members.filter((m) => names.some((name) => alike(m, name))) }
        : { items: members.filter((m) => members.some((other) => other !== m && alike(m, other.display_name))), members: members.map((m) => m.id), version: JSON.stringify(members) },
    };
    if (/^(namesakes|members|people)$/.test(kind)) paths.push(kind);
    return bodies[kind] ? { status: 200, body: structuredClone({ ...bodies[kind], next: null }) } : { status: 404, body: { code: "not_found" } };
  };
  const server = new FakeServer({ watch: true });
  close = () => server.client.close();
  server.onFrame = (f) => (f.type === "get" ? { type: "ack", responses: (f["paths"] as string[]).map(respond) } : undefined);
  const { core } = server.client;
  const names = new UserNames(core.store.people.users);
  await server.accept({ watching: true, rooms });
  const shown = signal("A");
  followAuthors(core, shown);
  void core.history.newest("A");
  const read = async (...frames: Notice[]): Promise<string[]> => {
    server.emit(...frames);
    await wait(100);
    return paths.splice(0);
  };
  const reconnect = async (): Promise<void> => {
    await server.disconnect();
    await server.accept({ watching: true, resumed: true, rooms });
  };
  return { mallory, members, shown, read, reconnect, title: () => names.titleOf(mallory.id).replace(/[\u2068\u2069]/g, "") };
}

test("an author who takes the name of a silent member shows their username", async () => {
  const { mallory, read, title } = await open();
  expect([await read(), title()]).toEqual([["namesakes"], "Mallory"]);
  mallory.display_name = "Ada LoveIace";
  expect([await read({ ...mallory, type: "user_updated" }), title()]).toEqual([["namesakes"], "Ada LoveIace @mallory"]);
  expect(await read({ ...user("other", "Somebody Else"), type: "user_updated" })).toEqual([]);
});

test("so does one who has left", async () => {
  const { read, title } = await open({ name: "Ada Lovelace", member: false });
  expect([await read(), title()]).toEqual([["namesakes", "namesakes"], "Ada Lovelace @mallory"]);
});

test("so does one who joins again with such a name", async () => {
  const { mallory, members, read, title } = await open({ member: false });
  await read();
  members.push(Object.assign(mallory, { display_name: "Ada Lovelace" }));
  await read({ type: "member_joined", room: "A", user: mallory.id, role: "member", username: "mallory", display_name: mallory.display_name });
  expect(title()).toBe("Ada Lovelace @mallory");
});

test("after a failure, the member list of that room serves instead", async () => {
  const { shown, read, title } = await open({ name: "Ada Lovelace", fails: true });
  expect([await read(), title()]).toEqual([["namesakes", "members"], "Ada Lovelace @mallory"]);
  shown.value = "B";
  expect(await read()).toEqual(["namesakes", "members"]);
});

test("names are read again only if they have changed during an absence", async () => {
  const { mallory, shown, read, reconnect, title } = await open();
  await read();
  shown.value = "B";
  await read();
  shown.value = "A";
  expect(await read()).toEqual([]);
  await reconnect();
  expect(await read()).toEqual(["namesakes"]);
  mallory.display_name = "Mal";
  await reconnect();
  expect([await read(), title()]).toEqual([["namesakes", "people"], "Mal"]);
});
