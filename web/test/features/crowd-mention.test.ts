import type { Message } from "@klatch/client";
import { expect, test } from "vitest";
import { namesMyGroup } from "../../src/features/timeline/crowd-mention.ts";
import { myGroups } from "../../src/state/groups.ts";

test("only a large group's mention needs the user's groups", () => {
  myGroups.known.value = [{ id: "1", name: "staff", size: 300 }];
  expect(namesMyGroup({ body: "@staff" } as Message)).toBe(false);
  expect(myGroups.wanted).toBe(false);
  const bodies = ["hello @Staff.", "@staff-berlin", "me@staff"];
  expect(bodies.map((body) => namesMyGroup({ body, mention_count: 300 } as Message))).toEqual([true, false, false]);
});
