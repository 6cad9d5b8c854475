// Gives short names to the public members of classes and to the words of the first view, in all chunks alike.
//
// Renaming a property everywhere is safe unless something else knows its name: the browser, a library, the server,
// stored data or a computed access. So a name stays if the platform or a library has it, or if the sources also use it
// in a type, an object literal, a string, an attribute or an export.

import { readdirSync, readFileSync } from "node:fs";
import { parseSync, Visitor, type ESTree, type Plugin } from "vite";

/** Files whose words include every property of the platform, and of the libraries that the page calls. */
const foreignFiles = [
  "terser/tools/domprops.js",
  "preact/dist/preact.mjs",
  "preact/hooks/dist/hooks.mjs",
  "@preact/signals/dist/signals.module.js",
  "@preact/signals-core/dist/signals-core.module.js",
  "lowlight/lib/index.js",
];

const letters = "etnsiraolhcudmpfgvybwkxjqz"; // frequent ones first, which compress better

const nameOf = (node: ESTree.Node | null): string => (node?.type === "Identifier" || node?.type === "JSXIdentifier" ? node.name : "");

/** Returns the short name of each property that may have one. `sources` has the text of each TypeScript file. */
export function chooseNames(sources: Map<string, string>, foreign: Iterable<string>): Map<string, string> {
  const own = new Set<string>();
  const kept = new Set(foreign);
  for (const [file, source] of sources) {
    const { program, module } = parseSync(file, source);
    const keep = ({ key }: { key: ESTree.Node }): void => void kept.add(nameOf(key));
    let depth = 0; // of object literals
    new Visitor({
      ClassDeclaration({ superClass, body }) {
        const names = nameOf(superClass).endsWith("Element") ? kept : own; // a host calls the members of an element
        for (const member of body.body) if ("key" in member && (superClass || member.accessibility !== "private")) names.add(nameOf(member.key));
      },
      ObjectExpression({ properties }) {
        const catalogue = depth++ === 0 && /i18n\/([a-z-]+\/)?[a-z]{2}\.ts$/.test(file);
        for (const property of properties.filter((p) => p.type === "Property")) {
          if (!catalogue) keep(property);
          else if (file.endsWith("i18n/en.ts")) own.add(nameOf(property.key));
        }
      },
      "ObjectExpression:exit": () => void depth--,
      TSPropertySignature: keep,
      TSMethodSignature: keep,
      JSXAttribute: ({ name }) => void kept.add(nameOf(name)),
      Literal: ({ value }) => void kept.add(String(value)),
    }).visit(program);
    for (const { exportName } of module.staticExports.flatMap((e) => e.entries)) kept.add(exportName.name ?? "");
  }
  const free = [...letters.toUpperCase()].flatMap((first) => [...letters].map((second) => first + second)).filter((name) => !kept.has(name));
  return new Map([...own].filter((name) => name.length > 2 && !kept.has(name)).map((name, i) => [name, free[i] ?? name]));
}

/** Renames the properties in compiled code. */
export function rename(code: string, names: Map<string, string>): string {
  const edits: { start: number; end: number; text: string }[] = [];
  const edit = ({ key, computed, shorthand }: { key: ESTree.Node; computed: boolean; shorthand?: boolean }): void => {
    const short = !computed && names.get(nameOf(key));
    if (short) edits.push({ start: key.start, end: key.end, text: shorthand ? `${short}: ${nameOf(key)}` : short });
  };
  new Visitor({
    MemberExpression: ({ property, computed }) => edit({ key: property, computed }),
    Property: edit,
    PropertyDefinition: edit,
    MethodDefinition: edit,
  }).visit(parseSync("compiled.js", code).program);
  for (const { start, end, text } of edits.sort((a, b) => b.start - a.start)) code = code.slice(0, start) + text + code.slice(end);
  return code;
}

const wordsOf = (file: string): string[] => readFileSync(`node_modules/${file}`, "utf8").match(/\w+/g) ?? [];

/** Returns the words of livekit-client that its importers use as properties. Keeping all would lengthen the first script. */
function liveKitNames(sources: Iterable<string>): string[] {
  const used = new Set([...sources].flatMap((source) => (source.includes('"livekit-client"') && source.match(/(?<=\.)\w+/g)) || []));
  return wordsOf("livekit-client/dist/livekit-client.umd.js").filter((word) => used.has(word));
}

export function shortPublicNames(): Plugin {
  const files = ["src", "client/src"].flatMap((dir) => readdirSync(dir, { recursive: true }).map((file) => `${dir}/${String(file)}`));
  const sources = new Map(files.filter((file) => /\.tsx?$/.test(file)).sort().map((file) => [file, readFileSync(file, "utf8")]));
  const names = chooseNames(sources, [...foreignFiles.flatMap(wordsOf), ...liveKitNames(sources.values())]);
  return { name: "short-public-names", transform: { filter: { id: /\.tsx?$/ }, handler: (code) => rename(code, names) } };
}
