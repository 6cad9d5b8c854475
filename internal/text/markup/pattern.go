package markup

import (
	"iter"
	"regexp"
	"strings"
	"unicode/utf8"
)

// pattern is a regular expression that is tried only where a match can begin. Package regexp tries
// every position, which is several times slower.
type pattern struct {
	first    string // the characters that a match can begin with
	anchored *regexp.Regexp
}

func newPattern(first, expression string) pattern {
	return pattern{first, regexp.MustCompile(`^(?:` + expression + `)`)}
}

// matches yields the start and end of each match.
func (p pattern) matches(text string) iter.Seq2[int, int] {
	return func(yield func(start, end int) bool) {
		for at := 0; ; {
			skipped := strings.IndexAny(text[at:], p.first)
			if skipped < 0 {
				return
			}
			at += skipped
			size := 0
			if text[at] != 'h' || strings.HasPrefix(text[at:], "http") { // the only word that begins a match
				size = len(p.anchored.FindString(text[at:]))
			}
			if size > 0 && !yield(at, at+size) {
				return
			}
			at += max(size, 1)
		}
	}
}

// replace replaces each match with a function of it and of the characters beside it.
func (p pattern) replace(text string, with func(before rune, match string, after rune) string) string {
	var out strings.Builder
	done := 0
	for start, end := range p.matches(text) {
		before, _ := utf8.DecodeLastRuneInString(text[:start])
		after, _ := utf8.DecodeRuneInString(text[end:])
		out.WriteString(text[done:start])
		out.WriteString(with(before, text[start:end], after))
		done = end
	}
	return out.String() + text[done:]
}
