// Styles of the parts that load on demand. A module brings its own:
//
//   import css from "./thing.css?inline";
//   addStyles(css);
//
// They arrive inside its chunk, so nothing is ever drawn without them, and they follow the first stylesheet in the
// cascade. Constructed stylesheets need no 'unsafe-inline' in the Content-Security-Policy.

export function addStyles(css: string): void {
  if (!css) return; // unit tests load no styles
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  document.adoptedStyleSheets.push(sheet);
}
