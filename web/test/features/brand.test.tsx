// @vitest-environment happy-dom
import { render } from "preact";
import { act } from "preact/test-utils";
import { expect, test } from "vitest";
import { community } from "../../src/state/community.ts";
import { Brand } from "../../src/ui/brand.tsx";

test("klatch's name and logo show only once it is known that the community has none", async () => {
  const root = document.createElement("div");
  const shown = () => [root.textContent, root.querySelectorAll("svg").length];
  await act(() => render(<Brand />, root));
  expect(shown()).toEqual(["", 0]);
  await act(() => void (community.value = { registration: "open" }));
  expect(shown()).toEqual(["klatch", 1]);
});
