// Carries a call across a reload of its tab.

import { ownName } from "../../offline/base-path.ts";

export interface Interrupted {
  user: string;
  room: string;
  muted: boolean;
  /** See CallConnection.previous. */
  previous: string;
}

const key = ownName("klatch.call.interrupted");
const returnTimeout = 30_000;

export function saveInterrupted(call: Interrupted): void {
  try {
    sessionStorage.setItem(key, JSON.stringify({ ...call, at: Date.now() }));
  } catch {
    // Without storage the user presses the phone button.
  }
}

/** Returns a call once, and only after a reload: the Back button or a reopened tab must not open the microphone. */
export function takeInterrupted(user: string): Interrupted | undefined {
  try {
    const call = JSON.parse(sessionStorage.getItem(key) ?? "null") as (Interrupted & { at: number }) | null;
    sessionStorage.removeItem(key);
    const [navigation] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
    return navigation?.type === "reload" && call?.user === user && Math.abs(Date.now() - call.at) < returnTimeout ? call : undefined;
  } catch {
    return undefined;
  }
}
