import type { Group } from "@klatch/client";
import { SharedList } from "./shared-list.ts";

/** The groups of people. */
export const groups = /* @__PURE__ */ new SharedList<readonly Group[]>([]);
