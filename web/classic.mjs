// Turns the page's first script from a module into a classic script. Chromium compiles the scripts that a service worker
// caches while it installs, but only as classic ones: a module is compiled again at the next start.
// The other chunks stay modules, and take the script's exports from a global array. So these are no live bindings.

const shared = "self.klatchExports";

/** Returns the two names of each entry in the braces of an import or export. */
const pairsIn = (list) => list.split(",").map((entry) => entry.trim().split(" as ")).map(([name, alias = name]) => [name, alias]);

export const classicFirstScript = {
  name: "classic-first-script",
  transformIndexHtml: { order: "post", handler: (html) => html.replace('<script type="module"', "<script defer") },
  generateBundle: {
    order: "post",
    handler(_, bundle) {
      const chunks = Object.values(bundle).filter((file) => file.type === "chunk");
      const first = chunks.find((chunk) => chunk.name === "app");
      const [, hint, body, list] = /^(\/\/.*\n)([^]*)export\{([^}]*)\};?\s*$/.exec(first.code);
      const exported = pairsIn(list);
      const places = new Map(exported.map(([, alias], i) => [alias, i]));
      const code = body.replaceAll(",[],import.meta.url)", ")").replaceAll("import.meta.url", "document.baseURI"); // see plainImports
      first.code = `${hint}(function(){"use strict";${code};${shared}=[${exported.map(([name]) => name)}]})()`;
      const imports = new RegExp(`import\\{([^}]*)\\}from"\\./${first.fileName}"`);
      for (const chunk of chunks) {
        chunk.code = chunk.code.replace(imports, (_, names) => `const{${pairsIn(names).map(([name, alias]) => `${places.get(name)}:${alias}`)}}=${shared}`);
        if (chunk.code.includes(first.fileName)) this.error(`${chunk.fileName} would run the first script again`);
      }
    },
  },
};
