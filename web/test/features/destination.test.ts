// @vitest-environment happy-dom
import { expect, test } from "vitest";
import { destination, registrationHref } from "../../src/features/auth/destination.ts";
import { parseRoute } from "../../src/state/route.ts";

test.each(["#/room/R", "#/room/R/M", "#/room/R/thread/T/M", "#/room/caf%C3%A9"])("registration returns to %s", (href) => {
  location.hash = href;
  location.hash = registrationHref();
  expect(parseRoute(location.hash)).toMatchObject({ kind: "register", invite: "" });
  expect(destination()).toBe(href);

  location.hash = `#/register?invite=CODE&to=${href.slice(1)}`;
  expect(parseRoute(location.hash)).toMatchObject({ kind: "register", invite: "CODE" });
  expect(destination()).toBe(href);
});

test.each(["#/", "#/admin/people", "#/sign-in-failed"])("%s is not carried along", (href) => {
  location.hash = href;
  expect(registrationHref()).toBe("#/register");
});

test.each(["#/register", "#/register?to=https://example.org/", "#/register?to=password=TOKEN", "#/register?to=/admin/people", "#/room/R"])("%s leads home", (href) => {
  location.hash = href;
  expect(destination()).toBe("#/");
});
