import type { FieldError } from "./generated.ts";

/** A refused call. Compare `code`, such as "forbidden" or "rate_limited"; `message` is English text for people. */
export class ServerError extends Error {
  constructor(
    readonly code: string,
    message: string,
    /** How long to wait before another attempt; 0 if the server did not say. */
    readonly retryAfterMs = 0,
    /** The fields of the request that caused the error. */
    readonly fields: FieldError[] = [],
  ) {
    super(message);
    this.name = "ServerError";
  }
}

/** An upload that exceeds the server's limit. */
export class FileTooLargeError extends ServerError {
  constructor(readonly maxBytes: number) {
    super("too_large", `a file may have at most ${maxBytes} bytes`);
  }
}

/** No response arrived, or the token function threw. The server may or may not have received the call. */
export class OfflineError extends Error {
  constructor(cause?: unknown, message = "the klatch server cannot be reached: check the network, the URL and, from another origin, --cors-origins") {
    super(message, { cause });
    this.name = "OfflineError";
  }
}

/** Reports whether an error is a ServerError with that code. */
export function hasCode(e: unknown, code: string): boolean {
  return e instanceof ServerError && e.code === code;
}

const temporary = ["rate_limited", "unavailable", "not_caught_up"];

/** Reports whether the same call may succeed later. */
export function isTemporary(e: unknown): boolean {
  return e instanceof OfflineError || temporary.some((code) => hasCode(e, code));
}

/** Returns the delay that the server asked for, in milliseconds, or 0. */
export const retryAfter = (e: unknown): number => (e instanceof ServerError ? e.retryAfterMs : 0);
