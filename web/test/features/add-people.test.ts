import { expect, test } from "vitest";
import "../location.ts";
import { idBefore } from "../../src/features/people/add-people.ts";

test.each([["01J5", "01J4"], ["01AJ", "01AH"], ["0A00", "09ZZ"]])("the id before %s is %s", (id, before) => {
  expect(idBefore(id)).toBe(before);
});
