package linkpreview

import (
	"regexp"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/text/markup"
)

const maxLink = 1000 // bytes

var (
	// codeOrLink matches code and <angle brackets> too, so that the links in them are passed over.
	codeOrLink = regexp.MustCompile("(?s)```.*?```|``.*?``|`[^`\n]*`|" + `<(?:https?://|www\.)[^<>\n]+>|\b(?:https?://|www\.)[^\s\p{Z}\p{Cc}<>"\x60“”„«»「」（），。、；！？،؟]+`)
	// ownFragment matches the links of klatch's page: messages, invitations and new passwords.
	ownFragment = regexp.MustCompile(`^(/room/|/register\?|invite=|password=)`)
)

// mayHaveLink is all the work for most messages.
func mayHaveLink(body string) bool { return engine.MayHaveLink(body) }

// firstLink returns the link of a body that gets a preview, or "".
func firstLink(body string) string {
	for _, link := range codeOrLink.FindAllString(markup.HideSpoilers(body), 100) {
		if link[0] == '`' || link[0] == '<' || strings.Contains(link, markup.SpoilerMask) {
			continue
		}
		if _, target, labelled := strings.Cut(link, "]("); labelled { // the label looks like a link too
			link = target
		}
		if link = withoutSentence(link); strings.HasPrefix(link, "www.") {
			link = "https://" + link
		}
		if u, err := outbound.ParseURL(link); err == nil && len(link) <= maxLink && u.User == nil && !ownFragment.MatchString(u.Fragment) {
			return link
		}
	}
	return ""
}

// withoutSentence cuts a link at a bracket that it did not open, and removes punctuation from its end.
func withoutSentence(link string) string {
	depth := 0
	end := strings.IndexFunc(link, func(r rune) bool {
		switch r {
		case '(', '[':
			depth++
		case ')', ']':
			depth--
		}
		return depth < 0
	})
	if end >= 0 {
		link = link[:end]
	}
	return strings.TrimRight(link, ".,:;!?'*_~…’")
}
