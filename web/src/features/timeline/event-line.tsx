import type { Message } from "@klatch/client";
import { laterText } from "../../markdown/summary.ts";
import { Icon } from "../../ui/icon.tsx";
import { lazy } from "../../ui/lazy.tsx";
import { isAlert } from "../moderation/alert-data.ts";

const Alert = /* @__PURE__ */ lazy(async () => (await import("../moderation/alert.tsx")).Alert);

/** Returns a message that the server has worded, in the reader's language. Anybody can set data, so it never hides other text. */
export function eventLine(m: Message) {
  const text = laterText(m);
  if (text) return <p class="event"><Icon name="clock" />{text}</p>;
  return isAlert(m) && <Alert message={m} />;
}
