// Writes the licence notices of what the scripts bundle. The minifier drops comments, so the notices are one file beside
// the scripts, and each script with code of another package names that file.
//
// The list comes from the lock file and not from the bundled modules, because livekit-client has bundled its own dependencies.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "vite";

export const noticesFile = "licenses.txt";

interface LockEntry {
  version?: string;
  license?: string;
  dev?: boolean;
  optional?: boolean;
  link?: boolean;
}

/** These are needed only for the build, but their data or helpers are in the scripts. */
const buildInputs = ["node_modules/emojibase-data", "node_modules/rolldown"];

const read = (path: string): string => readFileSync(path, "utf8").replaceAll("\r\n", "\n").trim();

/** Returns the packages by their folders. */
function shippedPackages(): Map<string, LockEntry> {
  const lock = JSON.parse(read("package-lock.json")) as { packages: Record<string, LockEntry> };
  const isShipped = ([folder, entry]: [string, LockEntry]): boolean =>
    buildInputs.includes(folder) || (folder.includes("node_modules/") && !entry.dev && !entry.optional && !entry.link);
  return new Map(Object.entries(lock.packages).filter(isShipped));
}

/** Returns the texts of a package's licence files. A package without one has its notices at the top of its sources. */
function noticesOf(folder: string): string[] {
  const files = readdirSync(folder).filter((name) => /^(licen[cs]e|copying|notice)/i.test(name));
  if (files.length > 0) return files.sort().map((name) => read(join(folder, name)));
  const sources = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".js"));
  const headers = sources.sort().map((name) => /^\/\/ Copyright.*(\n\/\/.*)*/m.exec(read(join(folder, name)))?.[0]);
  const { author } = JSON.parse(read(join(folder, "package.json"))) as { author?: unknown };
  const notices = [...new Set(headers)].filter((text) => text !== undefined);
  return typeof author === "string" ? [`Author: ${author}`, ...notices] : notices;
}

/** Returns the content of the file. */
export function allNotices(): string {
  const sections = ["klatch's web client and widget are under the Apache License 2.0. They contain code and data of these works.", `==== klatch\n\n${read("../LICENSE")}`];
  for (const [folder, { version, license }] of shippedPackages()) {
    const notices = noticesOf(folder);
    if (notices.length === 0) throw new Error(`${folder} has no licence notice`);
    const title = `==== ${folder.replace(/.*node_modules\//, "")} ${version}${license ? ` (${license})` : ""}`;
    sections.push([title, ...notices].join("\n\n"));
  }
  sections.push(`==== cldr-annotations-full (Unicode-3.0)\n\n${read("src/features/emoji/names/LICENSE")}`);
  return `${sections.join("\n\n")}\n`;
}

export const nameNotices: Plugin = {
  name: "name-notices",
  generateBundle: {
    order: "post", // after all that rewrites a chunk
    handler(_, bundle) {
      const shipped = shippedPackages();
      for (const chunk of Object.values(bundle).filter((file) => file.type === "chunk")) {
        const folders = chunk.moduleIds.flatMap((id) => /node_modules\/(?:.*\/node_modules\/)?(?:@[^/]+\/)?[^/]+/.exec(id)?.[0] ?? []);
        const unlisted = folders.find((folder) => !shipped.has(folder));
        if (unlisted) this.error(`${unlisted} is bundled, but ${noticesFile} would lack it: make it a dependency in package.json`);
        if (folders.length > 0) chunk.code += `\n/*! Licences: ./${noticesFile} */`;
      }
    },
  },
};
