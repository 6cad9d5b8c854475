package markdown

import (
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// This file has the classes of characters, as JavaScript's regular expressions define them.

// gap counts as a space, and is not shown. Converted text has it where a mark must or must not count.
const gap = "\ufeff"

// isSpace matches \s.
func isSpace(r rune) bool {
	if r < utf8.RuneSelf {
		return r == ' ' || r >= '\t' && r <= '\r'
	}
	return unicode.IsSpace(r) && r != '\u0085' || r == '\ufeff'
}

// isWord matches \w.
func isWord(r rune) bool { return isAlphanumeric(r) || r == '_' }

func isDigit(r rune) bool { return r >= '0' && r <= '9' }

func isHexDigit(r rune) bool { return isDigit(r) || r >= 'a' && r <= 'f' || r >= 'A' && r <= 'F' }

func isASCIILetter(r rune) bool { return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' }

func isAlphanumeric(r rune) bool { return isASCIILetter(r) || isDigit(r) }

// isNameChar reports whether the name of a user or a room may have a character.
func isNameChar(r rune) bool { return isWord(r) || r == '.' || r == '~' || r == '-' }

// isLetterLike reports whether a character is a letter, a number or a combining mark, in any script.
func isLetterLike(r rune) bool {
	if r < utf8.RuneSelf {
		return isAlphanumeric(r)
	}
	return unicode.In(r, unicode.L, unicode.N, unicode.M)
}

func isBlank(s string) bool { return prefixLen(s, isSpace) == len(s) }

func trimSpace(s string) string { return strings.TrimFunc(s, isSpace) }

// first returns the first character of s, or a space if s is empty.
func first(s string) rune {
	if s == "" {
		return ' '
	}
	r, _ := utf8.DecodeRuneInString(s)
	return r
}

// last returns the last character of s, or a space if s is empty.
func last(s string) rune {
	if s == "" {
		return ' '
	}
	r, _ := utf8.DecodeLastRuneInString(s)
	return r
}

// prefixLen returns the length in bytes of the longest prefix whose characters are in a class.
func prefixLen(s string, class func(rune) bool) int {
	for i, r := range s {
		if !class(r) {
			return i
		}
	}
	return len(s)
}

// runLen returns how often a byte is repeated at the start of s.
func runLen(s string, c byte) int {
	n := 0
	for n < len(s) && s[n] == c {
		n++
	}
	return n
}

// utf16Len returns the length of s in JavaScript.
func utf16Len(s string) int {
	n := 0
	for _, r := range s {
		n += utf16.RuneLen(r)
	}
	return n
}

// hasPrefixFold reports whether s begins with a prefix, in any case. The prefix is a word in lower-case ASCII.
func hasPrefixFold(s, prefix string) bool {
	const lowerCase = 'a' - 'A'
	return len(s) >= len(prefix) && s[0]|lowerCase == prefix[0] && strings.EqualFold(s[:len(prefix)], prefix)
}
