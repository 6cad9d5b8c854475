import type { GroupName } from "@klatch/client";
import { SharedList } from "./shared-list.ts";

/** All groups, without their people. */
export const groups = /* @__PURE__ */ new SharedList<readonly GroupName[]>([]);

/** The groups of the user. */
export const myGroups = /* @__PURE__ */ new SharedList<readonly GroupName[]>([]);
