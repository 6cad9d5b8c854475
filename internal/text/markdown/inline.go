package markdown

import (
	"slices"
	"strings"
)

// maxInlineDepth is the most marks within each other. Deeper ones are text.
const maxInlineDepth = 16

func parseInline(text string, quoted bool) []Inline {
	s := scanner{text: text, quoted: quoted}
	s.scan(len(text))
	b := treeBuilder{text: text}
	for _, t := range s.tokens {
		b.add(t)
	}
	b.endText(len(text))
	return b.nodes
}

// treeBuilder makes nodes of tokens. It passes over a token that is text, so most Text nodes need no copy.
type treeBuilder struct {
	text    string
	done    int    // the text before this is in nodes or pending, or was markup
	pending []byte // the start of the next Text node, if markup has interrupted it

	nodes   []Inline // those of the top level, and then the children of each open node
	open    []int    // for each open node, the index in nodes of its first child
	tooDeep int      // how many further marks are open
	inLink  bool
}

func (b *treeBuilder) add(t token) {
	switch t.role {
	case whole:
		b.addWhole(t)
	case hidden:
		b.skip(t.start, t.end)
	case opening:
		b.openNode(t)
	case closing:
		b.closeNode(t)
	}
}

func (b *treeBuilder) addWhole(t token) {
	typed := b.text[t.start:t.end]
	switch t.kind {
	case Code:
		b.addNode(t, Inline{Kind: Code, Text: codeText(typed)})
	case Mention:
		b.addNode(t, Inline{Kind: Mention, Text: typed})
	case Link:
		if t.link != nil {
			b.addAngled(t)
			return
		}
		href, ok := safeHref(typed)
		if ok && !b.inLink { // an address in a label is text
			b.addNode(t, Inline{Kind: Link, Text: typed, Href: href, Children: []Inline{{Kind: Text, Text: typed}}})
		}
	}
}

func (b *treeBuilder) addAngled(t token) {
	if b.inLink {
		b.skip(t.start, t.start+len("<"))
		b.skip(t.end-len(">"), t.end)
		return
	}
	b.addNode(t, t.link.node([]Inline{{Kind: Text, Text: t.link.typed}}))
}

func (b *treeBuilder) addNode(t token, n Inline) {
	b.endText(t.start)
	b.done = t.end
	b.nodes = append(b.nodes, n)
}

// codeText returns code without its backticks, and without a pair of spaces next to them.
func codeText(typed string) string {
	text := strings.ReplaceAll(strings.Trim(typed, "`"), "\n", " ")
	if strings.HasPrefix(text, " ") && strings.HasSuffix(text, " ") {
		return text[1 : len(text)-1]
	}
	return text
}

func (b *treeBuilder) openNode(t token) {
	if len(b.open) == maxInlineDepth {
		b.tooDeep++
		return
	}
	b.endText(t.start)
	b.done = t.end
	b.open = append(b.open, len(b.nodes))
	if t.kind == Link {
		b.inLink = true
	}
}

func (b *treeBuilder) closeNode(t token) {
	if b.tooDeep > 0 {
		b.tooDeep--
		b.skip(t.start, t.end)
		b.pending = append(b.pending, b.text[t.start:t.end]...) // with the gaps of a link's title
		return
	}
	b.endText(t.start)
	b.done = t.end
	start := b.open[len(b.open)-1]
	b.open = b.open[:len(b.open)-1]
	node := Inline{Kind: t.kind, Children: slices.Clone(b.nodes[start:])}
	if t.kind == Link {
		node = t.link.node(node.Children)
		b.inLink = false
	}
	b.nodes = append(b.nodes[:start], node)
}

// skip omits a range from the next Text node.
func (b *treeBuilder) skip(start, end int) {
	b.pending = append(b.pending, b.shownUpTo(start)...)
	b.done = end
}

// endText adds the text before an index as a node, if there is any.
func (b *treeBuilder) endText(end int) {
	text := string(b.pending) + b.shownUpTo(end)
	b.pending = b.pending[:0]
	if text != "" {
		b.nodes = append(b.nodes, Inline{Kind: Text, Text: text})
	}
}

func (b *treeBuilder) shownUpTo(end int) string {
	return strings.ReplaceAll(b.text[b.done:end], gap, "")
}
