// Package mentions finds the @names in the Markdown of a message.
package mentions

import (
	"strings"

	"github.com/klatch-chat/klatch/internal/text/markdown"
)

// Names returns the names that a body mentions, in lower case, as often as it mentions them. Names in code,
// quotes and web addresses, and names after a backslash, are not mentions. A body without an @ is not parsed.
//
// The web client marks the same names. Both are tested by testdata/mentions.json.
func Names(body string) []string { return markdown.Mentions(body) }

// Signs reports for each @ of a body, in order, whether it begins a mention.
func Signs(body string) []bool {
	var signs []bool
	markdown.EachText(markdown.Parse(body), func(nodes []markdown.Inline) {
		signs = appendSigns(signs, nodes)
	})
	return signs
}

func appendSigns(signs []bool, nodes []markdown.Inline) []bool {
	for _, n := range nodes {
		signs = appendSigns(signs, n.Children)
		if n.Kind == markdown.Link && !n.Labelled { // its address was its child
			continue
		}
		for range strings.Count(n.Text, "@") + strings.Count(n.Title, "@") {
			signs = append(signs, n.Kind == markdown.Mention)
		}
	}
	return signs
}
