// @vitest-environment happy-dom

import { expect, test } from "vitest";
import type { Probe } from "../../src/features/admin/call-probe.ts";
import { diagnose, forbiddenDevices } from "../../src/features/admin/call-test.ts";

const address = "203.0.113.7:7882";
const at = (stage: Probe["stage"], reached?: string): Probe => ({ stage, advertised: [address], reached });
const [works, silent] = [at("media", address), at("answer")];

test.each([
  ["", works, works, at("start")],
  ["udp_blocked", silent, works, works],
  ["tcp_blocked", works, silent, works],
  ["no_tcp", works, { ...silent, advertised: [] }, works],
  ["no_response", silent, silent, silent],
  ["no_response", silent, silent, works], // LiveKit's own packets have opened its firewall
  ["wrong_address", silent, silent, at("media")],
  ["no_websocket", at("start"), at("start"), at("start")],
  ["not_admitted", works, at("start"), works],
  ["not_admitted", at("socket"), at("socket"), at("socket")],
])("the test call finds %j", (problem, udp, tcp, any) => {
  expect(diagnose(udp, tcp, any).flatMap((f) => f.problem ?? []).join()).toBe(problem);
});

test.each([
  ["", []],
  ["geolocation=(), camera=*, microphone=self;report-to=log", []],
  [`camera=("https://self.example.org"), microphone=("https://example.org" "${location.origin}")`, ["camera"]],
  ["microphone=(),camera=(self), display-capture=()", ["microphone", "display-capture"]],
])("the policy %j forbids %j", (header, devices) => {
  expect(forbiddenDevices(header)).toEqual(devices);
});
