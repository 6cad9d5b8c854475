import type { Message } from "@klatch/client";

/** Alerts that earlier releases stored have no ids. */
interface AlertData {
  event?: unknown;
  room?: string;
  message?: string;
}

export const alertData = (m: Message): AlertData => (m.data as { klatch?: AlertData } | undefined)?.klatch ?? {};

/** Anybody can set data, so only a system message is an alert. */
export const isAlert = (m: Message): boolean => m.system === true && alertData(m).event === "report";
