// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { parseRoute } from "../../src/state/route.ts";

test.each(["", ".", ")", ").", "%3E", "%E3%80%82", "%22,"])("a link that ends in %j keeps its token", (end) => {
  expect(parseRoute(`#password=a.b_c-${end}`)).toEqual({ kind: "password", token: "a.b_c-" });
  expect(parseRoute(`#invite=abc234${end}`)).toEqual({ kind: "register", invite: "abc234" });
});
