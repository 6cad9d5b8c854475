import { signal } from "@preact/signals";

/**
 * True while a start draws its first frame, which has only the room's title and messages. All else keeps its place
 * empty until the next one. So do times, because the first date format loads the data of a locale.
 */
export const firstFrame = /* @__PURE__ */ signal(false);
