/** The part of a WebSocket that a connection uses. Long-polling implements it too. */
export interface Line {
  readonly readyState?: number;
  onopen: (() => void) | null;
  onmessage: ((e: { data: string }) => void) | null;
  onclose: ((e: { code: number; reason: string }) => void) | null;
  send(data: string): void;
  close(code?: number): void;
}
