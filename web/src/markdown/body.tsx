// A body's tree as elements. Text becomes text nodes; there is no way here to pass markup.

import type { ComponentChildren } from "preact";
import { Code } from "./code.tsx";
import { Folded, isLong } from "./folded.tsx";
import { checkbox, markdown } from "./markdown.ts";
import type { Block, Inline, Row } from "./tree.ts";

/** Whom an @name calls: "" for everybody, undefined for nobody. */
type UserOf = (name: string) => string | undefined;

/** Without `fold`, a long text stays open: one that is streamed must not collapse while it is read. */
export function Body({ text, userOf, fold = true }: { text: string; userOf: UserOf; fold?: boolean }) {
  const blocks = markdown(text).map((b) => block(b, userOf));
  if (fold && isLong(text)) return <Folded>{blocks}</Folded>;
  return (
    <div class="body" data-testid="body">
      {blocks}
    </div>
  );
}

/** dir="auto" skips children with a dir, so the first paragraph has none, and decides on which side the marks are. */
function nested(blocks: readonly Block[], userOf: UserOf): ComponentChildren {
  return blocks.map((b, i) => (i === 0 && b.kind === "paragraph" ? <p>{inlines(b.children, userOf)}</p> : block(b, userOf)));
}

function block(b: Block, userOf: UserOf): ComponentChildren {
  switch (b.kind) {
    case "paragraph":
      return <p dir="auto">{inlines(b.children, userOf)}</p>;
    case "code":
      return <Code language={b.language} text={b.text} />;
    case "quote":
      return <blockquote dir="auto">{nested(b.children, userOf)}</blockquote>;
    case "heading": // no h1 to h6: a message is not a section of the page
      return <p dir="auto" class="body-heading" data-level={b.level}>{inlines(b.children, userOf)}</p>;
    case "rule":
      return <hr />;
    case "table":
      return table(b.rows, b.align, userOf);
    case "list": {
      const marks = b.items.map((i) => (i.mark && `${i.mark} `) + checkbox(i));
      const items = b.items.map((i, n) => <li style={marks[n] && { listStyleType: `"${marks[n]}"` }}>{nested(i.children, userOf)}</li>);
      if (!b.ordered) return <ul dir="auto">{items}</ul>;
      return <ol dir="auto" style={{ paddingInlineStart: `${Math.max(...marks.map((m) => m.length))}ch` }}>{items}</ol>;
    }
  }
}

/** A table scrolls within its message, so the keyboard has to reach it. */
function table(rows: readonly Row[], align: readonly string[], userOf: UserOf): ComponentChildren {
  const [header, ...others] = rows.map((row, n) => (
    <tr>
      {row.map((cell, i) => {
        const Cell = n === 0 && cell.length > 0 ? "th" : "td";
        return <Cell style={{ textAlign: align[i] }}><span>{inlines(cell, userOf)}</span></Cell>;
      })}
    </tr>
  ));
  return (
    <div class="body-table" tabIndex={0} dir="auto">
      <table style={{ "--columns": align.length }}>
        <thead>{header}</thead>
        <tbody>{others}</tbody>
      </table>
    </div>
  );
}

function inlines(nodes: readonly Inline[], userOf: UserOf): ComponentChildren {
  return nodes.map((n) => inline(n, userOf));
}

function inline(n: Inline, userOf: UserOf): ComponentChildren {
  switch (n.kind) {
    case "text":
      return n.text;
    case "code":
      return <code dir="ltr">{n.text}</code>;
    case "mention": {
      const user = userOf(n.name);
      return user === undefined ? n.text : <bdi class="mention" data-user={user || undefined}>{n.text}</bdi>;
    }
    case "link":
      return (
        <a href={n.href} title={n.title ? `${n.title}\n${n.href}` : n.href} target="_blank" rel="noopener noreferrer nofollow">
          {inlines(n.children, userOf)}
        </a>
      );
    case "strong":
      return <strong>{inlines(n.children, userOf)}</strong>;
    case "em":
      return <em>{inlines(n.children, userOf)}</em>;
    case "strike":
      return <s>{inlines(n.children, userOf)}</s>;
  }
}
