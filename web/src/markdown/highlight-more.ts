// The grammars with long lists of keywords. They would add half to highlight.ts, so they load only for code that it does not know.

export { default as cpp } from "highlight.js/lib/languages/cpp";
export { default as css } from "highlight.js/lib/languages/css";
export { default as sql } from "highlight.js/lib/languages/sql";
