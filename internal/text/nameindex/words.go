package nameindex

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/text/fold"
)

// Searchable returns the words of names as they are compared, each after a space.
func Searchable(names ...string) string {
	var b strings.Builder
	for _, name := range names {
		for _, w := range WordsOf(name) {
			if !strings.Contains(b.String()+" ", " "+w+" ") {
				b.WriteByte(' ')
				b.WriteString(w)
			}
		}
	}
	return b.String()
}

// WordsOf returns the words of a name as they are compared. A vowel sign of an Indic script is a
// mark, and part of its word.
func WordsOf(name string) []string {
	return strings.FieldsFunc(Plain(name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !unicode.IsMark(r) })
}

// starts calls fn for each place in a user's text where a word may begin.
func starts(text string, fn func(at int)) {
	word := false
	for i, r := range text {
		switch {
		case r == ' ':
			word = false
			continue
		case !word || fold.Unspaced(r) && !unicode.IsMark(r):
			fn(i)
		}
		word = true
	}
}

// HasWords reports whether a result of Searchable matches all words of a search.
func HasWords(text string, words []string) bool {
	for _, w := range words {
		found := strings.Contains(text, w)
		if found && utf8.RuneCountInString(w) < minInfix {
			found = false
			starts(text, func(at int) { found = found || strings.HasPrefix(text[at:], w) })
		}
		if !found {
			return false
		}
	}
	return true
}

// letters has what folding keeps, though people type the plain letters for it, or nothing.
var letters = strings.NewReplacer("ð", "d", "þ", "th", "'", "", "’", "")

// Plain returns a text as it is compared with others: in small letters, without accents.
func Plain(s string) string { return letters.Replace(fold.String(s)) }
