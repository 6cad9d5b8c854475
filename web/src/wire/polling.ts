// The connection for networks that do not pass WebSockets: the long-polling of Socket.IO (Engine.IO 4) behind the face
// of a WebSocket. Its events have the frames' names and fields.

/** What the connection needs of a WebSocket. */
export interface Line {
  onopen: ((e: never) => void) | (() => void) | null;
  onmessage: ((e: { data: string }) => void) | null;
  onclose: ((e: { code: number; reason: string }) => void) | null;
  send(data: string | ArrayBuffer): void;
  close(code?: number): void;
}

const separator = "\x1e";
const text = { "Content-Type": "text/plain;charset=UTF-8" };

let pid = ""; // with it a session continues where the last one ended

export class PollingLine implements Line {
  onopen: (() => void) | null = null;
  onmessage: ((e: { data: string }) => void) | null = null;
  onclose: ((e: { code: number; reason: string }) => void) | null = null;
  private session = "";
  private readonly ended = new AbortController();
  private waiting: string[] = [];
  private sending = false;

  constructor(private readonly url: string) {
    void this.run().catch(() => undefined).finally(() => this.end());
  }

  private async run(): Promise<void> {
    const [opened = ""] = await this.call("GET");
    const { sid } = JSON.parse(opened.slice(1)) as { sid: string };
    this.session = `&sid=${encodeURIComponent(sid)}`;
    this.onopen?.();
    while (!this.ended.signal.aborted) for (const packet of await this.call("GET")) this.take(packet);
  }

  private async call(method: "GET" | "POST", body?: string): Promise<string[]> {
    const url = `${this.url}?EIO=4&transport=polling${this.session}`;
    const init: RequestInit = { method, signal: this.ended.signal, credentials: "same-origin", cache: "no-store" };
    const r = await fetch(url, body === undefined ? init : { ...init, body, headers: text });
    if (!r.ok) throw new Error(r.statusText);
    return (await r.text()).split(separator);
  }

  private take(packet: string): void {
    if (packet === "2") return this.post("3"); // a ping
    const [, sort = "", id = "", json = ""] = /^4(\d)(\d*)(.*)$/s.exec(packet) ?? [];
    switch (sort) {
      case "0":
        pid = (JSON.parse(json) as { pid?: string }).pid ?? "";
        return;
      case "2": {
        const [type, fields] = JSON.parse(json) as [string, object];
        return this.tell({ type, ...fields });
      }
      case "3": {
        const [{ ok, error, ...fields }] = JSON.parse(json) as [{ ok: boolean; error?: object }];
        return this.tell(ok ? { type: "ack", ref: Number(id), ...fields } : { type: "error", ref: Number(id), ...error });
      }
      case "1": // disconnected, or not admitted; why is asked by other calls
      case "4":
        this.end();
    }
  }

  private tell(frame: object): void {
    this.onmessage?.({ data: JSON.stringify(frame) });
  }

  send(data: string | ArrayBuffer): void {
    const { type, ref = "", ...fields } = JSON.parse(String(data)) as { type: string; ref?: number; cursor?: string };
    if (type === "hello") this.post(`40${JSON.stringify({ markers: "direct", ...(fields.cursor ? { pid, offset: fields.cursor } : {}) })}`);
    else this.post(`42${ref}${JSON.stringify([type, fields])}`);
  }

  /** Packets leave in order: the next ones wait for the answer, and go together. */
  private post(packet: string): void {
    this.waiting.push(packet);
    if (!this.sending) void this.flush().catch(() => this.end());
  }

  private async flush(): Promise<void> {
    this.sending = true;
    while (this.waiting.length > 0 && !this.ended.signal.aborted) await this.call("POST", this.waiting.splice(0).join(separator));
    this.sending = false;
  }

  close(): void {
    this.onclose = null;
    this.end();
  }

  private end(): void {
    if (this.ended.signal.aborted) return;
    this.ended.abort();
    this.onclose?.({ code: 1006, reason: "" });
  }
}
