// The newest Hermes that npm has as a program is 0.12, from React Native 0.70. This adds what the engine has gained up to
// React Native 0.79 and the client or its tests use, and what React Native's native code provides.

import { Buffer } from "buffer";

/** Hermes writes a line to standard output. */
declare function print(...values: unknown[]): void;

const define = (object: object, name: string, value: unknown) => Object.defineProperty(object, name, { value, writable: true, configurable: true });

define(Array.prototype, "at", function (this: unknown[], index: number) {
  return this[index < 0 ? this.length + index : index];
});
define(Object, "hasOwn", (object: object, name: PropertyKey) => Object.prototype.hasOwnProperty.call(object, name));
define(Promise, "allSettled", (all: Promise<unknown>[]) => Promise.all(all.map((p) => p.then((value) => ({ status: "fulfilled", value }), (reason: unknown) => ({ status: "rejected", reason })))));

class Event {
  readonly type: string;

  constructor(type: string) {
    this.type = type;
  }
}

type Listener = (event: Event) => void;

class EventTarget {
  readonly listeners: { type: string; listener: Listener }[] = [];

  addEventListener(type: string, listener: Listener): void {
    this.listeners.push({ type, listener });
  }

  dispatchEvent(event: Event): void {
    for (const { type, listener } of this.listeners) if (type === event.type) listener(event);
  }
}

class TextEncoder {
  encode(text: string): Uint8Array {
    return new Uint8Array(Buffer.from(text));
  }
}

const clearTimer = globalThis.clearTimeout;

Object.assign(globalThis, {
  AggregateError: class extends Error {},
  Event,
  EventTarget,
  FinalizationRegistry: class { register() {} }, // only while @vitest/spy loads: vitest.ts deletes it
  TextEncoder,
  atob: (text: string) => Buffer.from(text, "base64").toString("latin1"),
  btoa: (text: string) => Buffer.from(text, "latin1").toString("base64"),
  clearTimeout: (id: unknown) => typeof id === "number" && clearTimer(id), // like React Native's, it takes undefined
  console: { log: print, warn: print, error: print, assert() {} },
  performance: { now: () => Date.now() },
  queueMicrotask: (task: () => void) => void Promise.resolve().then(task),
});
