package markdown

import (
	"html/template"
	"regexp"
)

var webAddress = regexp.MustCompile(`\b(?:https?://|www\.)\S+`)

// LinkedText returns the HTML of a text that has no Markdown, such as a topic. Its web addresses are links, and its
// standard emoji are shown. linked-text.tsx does the same in the web client.
func LinkedText(text string) template.HTML {
	var w htmlWriter
	done := 0
	for _, at := range webAddress.FindAllStringIndex(text, -1) {
		typed := bareAddress(text[at[0]:at[1]])
		href, ok := safeHref(typed)
		if !ok {
			continue
		}
		w.text(text[done:at[0]])
		w.link(Inline{Kind: Link, Text: typed, Href: href, Children: []Inline{{Kind: Text, Text: typed}}})
		done = at[0] + len(typed)
	}
	w.text(text[done:])
	return template.HTML(w.out.String())
}
