// A body's tree as elements. Text becomes text nodes; there is no way here to pass markup.

import type { ComponentChildren } from "preact";
import { Code } from "./code.tsx";
import { Folded, isLong } from "./folded.tsx";
import { markdown } from "./markdown.ts";
import type { Block, Inline } from "./tree.ts";

/** Whom an @name calls: "" for everybody, undefined for nobody. */
type UserOf = (name: string) => string | undefined;

export function Body({ text, userOf }: { text: string; userOf: UserOf }) {
  const blocks = markdown(text).map((b) => block(b, userOf));
  if (isLong(text)) return <Folded>{blocks}</Folded>;
  return (
    <div class="body" data-testid="body">
      {blocks}
    </div>
  );
}

function block(b: Block, userOf: UserOf): ComponentChildren {
  switch (b.kind) {
    case "paragraph":
      return <p dir="auto">{inlines(b.children, userOf)}</p>;
    case "code":
      return <Code language={b.language} text={b.text} />;
    case "quote":
      return <blockquote dir="auto">{b.children.map((c) => block(c, userOf))}</blockquote>;
    case "list": {
      const items = b.items.map((i) => <li style={i.mark && { listStyleType: `"${i.mark} "` }}>{i.children.map((c) => block(c, userOf))}</li>);
      if (!b.ordered) return <ul>{items}</ul>;
      return <ol style={{ paddingInlineStart: `${Math.max(...b.items.map((i) => i.mark.length)) + 1}ch` }}>{items}</ol>;
    }
  }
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
