// What the page and its service worker call a build by.

import { ownName } from "./base-path.ts";

/** Returns the hash in the name of the first script, which covers all files: see embed.go. A page's icons and styles change while it runs. */
export function buildOf(files: string[]): string {
  return /\bapp-([0-9a-f]{12})\.js/.exec(files.join())?.[1] ?? "";
}

/** Reports whether a file is the library for calls, which is large, and of no use on most servers. */
export const isForCalls = (file: string): boolean => file.startsWith("livekit-");

/** Reports whether a file may be needed on any server, in a language or in one of the browser's. */
export function isCommon(file: string, language: string): boolean {
  const of = /^(?:widget-)?(\w\w)-/.exec(file)?.[1];
  return of ? ["en", language, ...navigator.languages].some((l) => l.startsWith(of)) : !isForCalls(file);
}

/** Held by each page of a build while it lives. */
export const lockOf = (build: string): string => `klatch build ${build}`;
export const cachePrefix = `${ownName("klatch-shell")}-`;

/** What a page asks the worker for. If the message has a port, the worker replies there with its build when it is done. */
export interface Asked {
  kind: "build" | "serve next" | "take over" | "tidy";
}

/** What the worker asks a page for: somebody has clicked on a notification. */
export interface Clicked {
  kind: "open";
  href: string;
}

/** The `data` of a notification. */
export interface NotificationData {
  room: string;
  message: string;
  /** The root, if the message is a reply. */
  thread?: string | undefined;
  /** Only its thread shows it, so reading the room does not read it. A push says that by its tag, which is then the root. */
  threadOnly?: boolean;
  /** The link to the message: a fragment. */
  href: string;
  /** The time of a reminder of an ask. It alerts again, and stays until the ask is answered. */
  reminder?: number;
  urgent?: boolean;
  /** The state of a call when it was pushed. */
  call?: "ringing" | "missed";
  /** What a push is about if not a message: "test", "sign_in" or "suspended". It then has no room and no message. */
  kind?: string;
}

/** The notification of an incoming call. Its tag is its message. */
export interface Ring {
  title: string;
  timestamp: number;
  data: NotificationData;
}

/** Asks the worker to show and follow a call, to follow one that it shows, to check now whether one still rings, or to drop one. */
export type RingRequest = { kind: "ring" | "follow ring"; ring: Ring } | { kind: "check ring" | "dismiss ring"; message: string };
