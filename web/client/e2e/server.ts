// A real klatch process on loopback. client_test.go passes its binary as KLATCH_BINARY.

import { createClient, type Client, type Store, type Token } from "@klatch/client";
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { TestContext } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";

const secret = "a secret of this test, with at least 32 bytes";
const deadline = 60_000;

/** Returns a token for a member of the room "shop". The server accepts it until 30 s after `exp`. */
export function jwt(name: string, expiresIn = 3600, rooms = ["key:shop"]): string {
  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString("base64url");
  const now = Math.floor(Date.now() / 1000);
  const text = `${encode({ alg: "HS256" })}.${encode({ sub: name, rooms, iat: now - 60, exp: now + expiresIn })}`;
  return `${text}.${createHmac("sha256", secret).update(text).digest("base64url")}`;
}

export class Server {
  url = "http://127.0.0.1:0";
  private process: ChildProcess | undefined;
  private readonly data = mkdtempSync(join(tmpdir(), "klatch-client-"));
  private readonly clients: Client[] = [];

  constructor(
    t: TestContext,
    private readonly rateLimit = "off",
  ) {
    t.after(async () => {
      for (const client of this.clients) client.close();
      await this.kill();
      rmSync(this.data, { recursive: true });
    });
  }

  /** Starts the server, at the same address as before. Another connection may have that port for a moment. */
  async start(): Promise<this> {
    const args = ["serve", "--addr", new URL(this.url).host, "--ops-addr", "off", "--data", this.data, "--memory", "32MiB", "--app-mode", "on", "--rate-limit", this.rateLimit];
    for (const end = Date.now() + deadline; ; await sleep(100)) {
      const child = (this.process = spawn(process.env["KLATCH_BINARY"]!, args, { env: { KLATCH_AUTH_JWT_SECRET: secret } }));
      const closed = once(child, "close");
      let log = "";
      child.stderr.on("data", (chunk) => (log += chunk));
      for await (const line of createInterface(child.stdout)) {
        if (!line.startsWith("http://")) continue;
        this.url = line.split(" ")[0]!;
        child.stdout.resume();
        return this;
      }
      await closed;
      if (!log.includes("address already in use") || Date.now() > end) throw new Error(`klatch serve ended:\n${log}`);
    }
  }

  async kill(): Promise<void> {
    if (this.process?.kill("SIGKILL")) await once(this.process, "exit");
    this.process = undefined;
  }

  /** Creates an administrator, and returns their token. */
  adminToken(): string {
    const admin = (...args: string[]): string => execFileSync(process.env["KLATCH_BINARY"]!, ["admin", ...args, "--data", this.data], { encoding: "utf8" });
    admin("user", "add", "backend", "--bot", "--role", "admin");
    return admin("token", "add", "--quiet", "backend").trim();
  }

  /** Returns a connected client and the id of its room. */
  async connect(token: Token): Promise<[Client, string]> {
    const client = createClient({ url: this.url, token });
    this.clients.push(client);
    client.on("error", () => undefined); // requests fail while the server is down
    await client.connect();
    return [client, (await until(client.rooms, (rooms) => rooms.length > 0))[0]!.id];
  }
}

/** Returns the first snapshot that meets a condition. */
export async function until<T>(store: Store<T>, condition: (value: T) => unknown): Promise<T> {
  const unsubscribe = store.subscribe(() => undefined);
  try {
    for (const end = Date.now() + deadline; !condition(store.getSnapshot()); await sleep(10)) {
      if (Date.now() > end) throw new Error(`${String(condition)} is still false for ${JSON.stringify(store.getSnapshot())}`);
    }
    return store.getSnapshot();
  } finally {
    unsubscribe();
  }
}
