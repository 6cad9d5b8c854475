// Package mentions finds the @names in the Markdown of a message.
package mentions

import "strings"

// Names returns the names that a body mentions, in lower case, as often as it
// mentions them. Names in code, quotes and web addresses, and names after a
// backslash, are not mentions.
//
// The browser client parses bodies by the same rules and marks the same names:
// web/src/markdown/markdown.ts describes them. Both are tested by
// testdata/mentions.json. No Markdown library is used here, because one that
// disagreed with the page about where code begins would call people by text
// that everybody sees as code.
func Names(body string) []string {
	if !strings.Contains(body, "@") {
		return nil
	}
	var p mentionParser
	p.blocks(strings.Split(strings.ReplaceAll(body, "\r\n", "\n"), "\n"), 0)
	return p.names
}

// maxName is the most characters of a mentioned name: those of a username, and of its suffix.
const maxName = 64 + 16
