package markup

import (
	"regexp"
	"strings"
)

// SpoilerMask stands for a spoiler in plain text, here and on the page.
const SpoilerMask = "▒▒▒"

// spoilers matches from the first bars that may open a spoiler to the last that may close one. In a table
// they have backslashes.
var spoilers = regexp.MustCompile(`(?s)(^|[^a-zA-Z0-9])\\?\|\\?\|[^\s|](?:.*[^\s|])?\|\\?\|`)

// HideSpoilers masks the ||spoilers|| of a message. It also masks the text between those of one paragraph,
// and code that looks like one: without the page's parser, that is the way never to hide less than the page.
func HideSpoilers(body string) string {
	if strings.Count(body, "|") < 4 {
		return body
	}
	return strings.Join(each(strings.Split(body, "\n\n"), func(paragraph string) string {
		return spoilers.ReplaceAllString(paragraph, "${1}"+SpoilerMask)
	}), "\n\n")
}
