package terminal

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable returns text that is safe on a terminal. It replaces characters that could move
// the cursor, change the direction of the text or start a new line by their numbers.
func Printable(s string) string {
	if !strings.ContainsFunc(s, hostile) {
		return s
	}
	var b strings.Builder
	for i, r := range s {
		switch {
		case r == utf8.RuneError && !strings.HasPrefix(s[i:], string(utf8.RuneError)):
			fmt.Fprintf(&b, `\x%02x`, s[i])
		case !hostile(r):
			b.WriteRune(r)
		case r == '\n':
			b.WriteString(`\n`)
		case r == '\t':
			b.WriteString(`\t`)
		case r > 0xFFFF:
			fmt.Fprintf(&b, `\U%08x`, r)
		default:
			fmt.Fprintf(&b, `\u%04x`, r)
		}
	}
	return b.String()
}

func hostile(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }

// Paragraph returns printable text of several lines, all indented.
func Paragraph(s string) string {
	var b strings.Builder
	for line := range strings.Lines(s) {
		b.WriteString("  " + Printable(strings.TrimSuffix(line, "\n")) + "\n")
	}
	return b.String()
}

// maxCell is the longest text in a table.
const maxCell = 60

// Clipped shortens a text for a table.
func Clipped(s string) string {
	runes := []rune(s)
	if len(runes) <= maxCell {
		return s
	}
	return string(runes[:maxCell-1]) + "…"
}

// OrDash returns a dash for an empty text, so that columns stay visible.
func OrDash(text string) string { return cmp.Or(text, "-") }
