package markdown

import (
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"
	"golang.org/x/text/unicode/norm"
)

const (
	maxRoomName  = 80 // in UTF-16
	maxShortcode = 40
)

// reference is a #room or an :emoji: in a Text node. It is text unless the server knows its name.
type reference struct {
	start, end int
	name       string
}

// references yields the references of a text, in order.
func references(text string) iter.Seq[reference] {
	return func(yield func(reference) bool) {
		for at := 0; ; {
			skipped := strings.IndexAny(text[at:], "#:")
			if skipped < 0 {
				return
			}
			at += skipped
			parse := emojiReference
			if text[at] == '#' {
				parse = roomReference
			}
			name, length := parse(last(text[:at]), text[at+1:])
			if length > 0 && !yield(reference{at, at + 1 + length, name}) {
				return
			}
			at += 1 + length
		}
	}
}

// roomReference returns the name after a #, and its length as typed; 0 if there is none. The # must begin a
// word, so C#, &#35; and example.org/#top have none.
func roomReference(before rune, rest string) (string, int) {
	beginsWord := isSpace(before) || strings.ContainsRune("([{\"'“”„‘«»「（、。，", before) ||
		unicode.In(before, unicode.Han, unicode.Hiragana, unicode.Katakana)
	if !beginsWord {
		return "", 0
	}
	n := roomNameLen(rest)
	if n == 0 {
		n = roomTitleLen(rest)
	}
	typed := rest[:n]
	if prefixLen(typed, isDigit) == n || utf16Len(typed) > maxRoomName { // #1 is a number
		return "", 0
	}
	return cases.Lower(language.Und).String(norm.NFC.String(typed)), n
}

// roomNameLen returns the length of the longest name in ASCII with which a text begins, and that ends a word.
func roomNameLen(text string) int {
	for end := prefixLen(text, isNameChar); end > 0; end-- {
		if !isAlphanumeric(rune(text[end-1])) {
			continue
		}
		next := first(text[end:])
		afterMarks := first(strings.TrimLeft(text[end:], ".~-"))
		if next != '_' && next != '#' && !isAlphanumeric(afterMarks) && !unicode.In(afterMarks, unicode.Latin, unicode.M) {
			return end
		}
	}
	return 0
}

// roomTitleLen is roomNameLen for a title of one word, which has a letter that is not ASCII.
func roomTitleLen(text string) int {
	ascii := prefixLen(text, func(r rune) bool { return isWord(r) || r == '-' })
	if !unicode.In(first(text[ascii:]), unicode.L, unicode.M) {
		return 0
	}
	end := prefixLen(text, func(r rune) bool { return isLetterLike(r) || r == '_' || r == '-' })
	for end > 0 {
		r, size := utf8.DecodeLastRuneInString(text[:end])
		if isLetterLike(r) {
			next := first(strings.TrimLeft(text[end:], "-"))
			if !isLetterLike(next) && next != '#' {
				return end
			}
		}
		end -= size
	}
	return 0
}

// emojiReference returns the shortcode after a colon, and its length with the second colon; 0 if there is none.
// Next to a word, a colon belongs to something else, as in 10:30:45 and std::vector::size.
func emojiReference(before rune, rest string) (string, int) {
	if isWord(before) || before == '\\' {
		return "", 0
	}
	inShortcode := func(r rune) bool { return isWord(r) || r == '+' || r == '-' }
	name := rest[:prefixLen(rest, inShortcode)]
	if len(name) > maxShortcode || len(name) < 2 && !strings.ContainsAny(name, "xov") || name != strings.ToLower(name) {
		return "", 0
	}
	after, ok := strings.CutPrefix(rest[len(name):], ":")
	if !ok || isWord(first(after)) {
		return "", 0
	}
	next, ok := strings.CutPrefix(after, ":")
	if ok && isWord(first(next)) && first(next[prefixLen(next, inShortcode):]) != ':' { // it begins no further emoji
		return "", 0
	}
	return name, len(name) + 1
}
