// What makes the page installable: its manifest, and the icons that are rendered from src/icon.svg.

import { initWasm, Resvg } from "@resvg/resvg-wasm";
import { readFile } from "node:fs/promises";

await initWasm(readFile(new URL(import.meta.resolve("@resvg/resvg-wasm/index_bg.wasm"))));

const background = "#f3ece2";
const logo = await readFile(new URL("src/icon.svg", import.meta.url), "utf8");

/** Renders the logo, which is 32 units wide, with a margin. WebAssembly gives the same bytes on every machine. */
function png(size, margin, options = {}) {
  const svg = logo.replace(/viewBox="[^"]*"/, `viewBox="${-margin} ${-margin} ${32 + 2 * margin} ${32 + 2 * margin}"`);
  return new Resvg(svg, { fitTo: { mode: "width", value: size }, ...options }).render().asPng();
}

/** Adds the manifest and the icons to the build, and links them in the page. */
export function installable() {
  let touchIcon = "";
  return {
    name: "installable",
    renderStart() {
      const emit = (name, source) => this.getFileName(this.emitFile({ type: "asset", name, source }));
      const icon = (name, size, purpose, margin, options) => ({ src: emit(name, png(size, margin, options)), sizes: `${size}x${size}`, type: "image/png", purpose });
      touchIcon = emit("touch.png", png(180, 6, { background })); // iOS fills transparent pixels with black
      // Relative URLs work under any path. Without an `id`, start_url identifies the app; "./" as the id would be the origin's root.
      const manifest = {
        name: "klatch",
        start_url: "./",
        scope: "./",
        display: "standalone",
        background_color: background,
        theme_color: background,
        icons: [
          icon("icon192.png", 192, "any", 0),
          icon("icon512.png", 512, "any", 0),
          icon("maskable.png", 512, "maskable", 10, { background }), // a mask keeps a circle of 80 % of the width
        ],
      };
      // It has no hash in its name, because an installed app looks for updates at the same URL.
      this.emitFile({ type: "asset", fileName: "manifest.json", source: JSON.stringify(manifest) });
    },
    transformIndexHtml: {
      order: "post",
      handler: () => [
        // Browsers request a manifest without cookies by default, which a proxy that authenticates would refuse.
        { tag: "link", attrs: { rel: "manifest", href: "./manifest.json", crossorigin: "use-credentials" }, injectTo: "head" },
        { tag: "link", attrs: { rel: "apple-touch-icon", href: `./${touchIcon}` }, injectTo: "head" },
      ],
    },
  };
}
