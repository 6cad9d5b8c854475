package linkpreview

import (
	"regexp"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/text/markdown"
)

const maxLink = 1000 // bytes

// ownFragment matches the links of klatch's page: messages, invitations and new passwords.
var ownFragment = regexp.MustCompile(`^(/room/|/register\?|invite=|password=)`)

// mayHaveLink is all the work for most messages.
func mayHaveLink(body string) bool { return engine.MayHaveLink(body) }

// firstLink returns the link of a body that gets a preview, or "".
func firstLink(body string) string {
	link := ""
	markdown.EachText(markdown.Parse(body), func(nodes []markdown.Inline) {
		if link == "" {
			link = firstLinkIn(nodes)
		}
	})
	return link
}

// firstLinkIn passes over links in spoilers and in <angle brackets>.
func firstLinkIn(nodes []markdown.Inline) string {
	for i, n := range nodes {
		link := ""
		switch n.Kind {
		case markdown.Strong, markdown.Emphasis, markdown.Strike:
			link = firstLinkIn(n.Children)
		case markdown.Link:
			// The brackets of <www.example.org> are text.
			if !n.Angled && (i == 0 || !strings.HasSuffix(nodes[i-1].Text, "<")) {
				link = previewAddress(n.Text)
			}
		}
		if link != "" {
			return link
		}
	}
	return ""
}

// previewAddress returns the URL to fetch for a link as it was typed, or "" if it gets no preview.
func previewAddress(link string) string {
	if strings.HasPrefix(link, "www.") {
		link = "https://" + link
	}
	u, err := outbound.ParseURL(link)
	if err != nil || len(link) > maxLink || u.User != nil || ownFragment.MatchString(u.Fragment) {
		return ""
	}
	return link
}
