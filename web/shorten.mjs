// Gives the private members of classes short names, which saves kilobytes of the first script. A minifier cannot do
// that: it sees JavaScript, where TypeScript's `private` is gone. The compiler has checked that only the class uses them.
import { readFileSync } from "node:fs";
import { parseSync, Visitor } from "vite";

const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

/** Returns the private members of each top-level class, by its name. A subclass has none: its short names could be its parent's. */
function privateMembers(file, source) {
  const classes = new Map();
  for (const { id, superClass, body } of classesOf(file, source)) {
    if (superClass) continue;
    const parameters = body.body.find((m) => m.kind === "constructor")?.value.params ?? [];
    const members = [...body.body, ...parameters].filter((m) => m.accessibility === "private" && !m.static && m.kind !== "constructor");
    classes.set(id.name, new Set(members.map((m) => (m.key ?? m.parameter.left ?? m.parameter).name)));
  }
  return classes;
}

function classesOf(file, source) {
  const statements = parseSync(file, source).program.body.map((s) => s.declaration ?? s);
  return statements.filter((s) => s.type === "ClassDeclaration");
}

/** Returns the edits that rename members in a compiled class. A name that it also uses on another object stays: that may be an instance. */
function renames({ body }, names) {
  const uses = body.body.filter((m) => m.key && !m.computed && !m.static).map((m) => ({ node: m.key }));
  const kept = new Set();
  const ofThis = new Set(); // patterns that take `this` apart
  let depth = 0; // of functions: below a member's own, `this` is something else
  const use = (node, own, shorthand) => (own && depth <= 1 ? uses.push({ node, shorthand }) : kept.add(node.name));
  new Visitor({
    FunctionExpression: () => depth++,
    "FunctionExpression:exit": () => depth--,
    FunctionDeclaration: () => depth++,
    "FunctionDeclaration:exit": () => depth--,
    MemberExpression: (e) => e.computed || use(e.property, e.object.type === "ThisExpression"),
    VariableDeclarator: (d) => d.init?.type === "ThisExpression" && ofThis.add(d.id),
    ObjectPattern: (pattern) => pattern.properties.forEach((p) => p.key && !p.computed && use(p.key, ofThis.has(pattern), p.shorthand)),
  }).visit({ type: "Program", body: [body] });
  const short = [...names].filter((name) => !kept.has(name)).slice(0, letters.length);
  return uses.flatMap(({ node, shorthand }) => {
    const letter = letters[short.indexOf(node.name)];
    return letter ? [{ ...node, text: shorthand ? `$${letter}: ${node.name}` : `$${letter}` }] : [];
  });
}

/** Shortens the names in `code`, which was compiled from the TypeScript `source`. */
export function shorten(file, source, code) {
  const classes = privateMembers(file, source);
  const edits = classesOf("compiled.js", code).flatMap((c) => renames(c, classes.get(c.id.name) ?? []));
  for (const { start, end, text } of edits.sort((a, b) => b.start - a.start)) code = code.slice(0, start) + text + code.slice(end);
  return code;
}

export const shortPrivateNames = {
  name: "short-private-names",
  transform: {
    filter: { id: /\/src\/.*\.tsx?$/, code: "class " },
    handler: (code, file) => shorten(file, readFileSync(file, "utf8"), code),
  },
};
