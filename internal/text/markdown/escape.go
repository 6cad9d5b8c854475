package markdown

import (
	"strings"
	"unicode/utf16"
)

// escape takes a backslash with the marks after it, which mean nothing. The backslash is shown too, except
// where only somebody who writes Markdown would have typed it.
func (s *scanner) escape(at int) int {
	before, rest := s.text[:at], s.text[at:]
	end := at + max(1, escapeLen(rest))
	paired := at > 0 && at == s.secondHalf
	if !paired {
		if second := secondHalf(before, rest); second > 0 {
			s.secondHalf = at + second
			paired = true
		}
	}
	if paired {
		for i := at; i < end; i++ {
			if s.text[i] == '\\' {
				s.add(token{role: hidden, start: i, end: i + 1})
			}
		}
	} else if escapesBlock(before, rest[1:]) || escapesInline(before, rest[1:]) {
		s.add(token{role: hidden, start: at, end: at + 1})
	}
	return end
}

// escapeLen returns the length of the backslashes and escaped marks with which a text begins.
func escapeLen(text string) int {
	n := 0
	for strings.HasPrefix(text[n:], `\`) {
		escaped := prefixLen(text[n+1:], func(r rune) bool { return strings.ContainsRune("*_~`[]<", r) })
		if strings.HasPrefix(text[n+1:], "@") {
			escaped = 1
		}
		if escaped == 0 {
			break
		}
		n += 1 + escaped
	}
	return n
}

// secondHalf returns the index of the second escape if a text begins with a pair as in \*so\*, or 0.
func secondHalf(before, text string) int {
	if r := last(before); !isSpace(r) && !strings.ContainsRune(`("'`, r) {
		return 0
	}
	n := 0
	for n+1 < len(text) && text[n] == '\\' && strings.IndexByte("*_~`", text[n+1]) >= 0 {
		n += 2
	}
	if n == 0 {
		return 0
	}
	length := strings.IndexAny(text[n:], "\\\n")
	if length <= 0 {
		return 0
	}
	inner := text[n : n+length]
	after, ok := strings.CutPrefix(text[n+length:], text[:n])
	if !ok || isSpace(first(inner)) || isSpace(last(inner)) || continuesWord(after) {
		return 0
	}
	return n + length
}

// continuesWord reports whether a word follows after a few symbols at most, as in D:\*.log.
func continuesWord(text string) bool {
	const maxSymbols = 9
	symbols := 0
	for _, r := range text {
		if isWord(r) {
			return true
		}
		symbols += utf16.RuneLen(r)
		if isSpace(r) || symbols > maxSymbols {
			return false
		}
	}
	return false
}

// escapesBlock reports whether a backslash between two texts keeps its line from beginning a list, a quote or
// a heading.
func escapesBlock(before, after string) bool {
	unnumbered := strings.TrimRightFunc(before, isDigit)
	unindented := strings.TrimRight(unnumbered, " ")
	if len(unnumbered)-len(unindented) > maxIndent || unindented != "" && last(unindented) != '\n' {
		return false
	}
	if digits := len(before) - len(unnumbered); digits > 0 {
		return digits <= maxDigits && (strings.HasPrefix(after, ". ") || strings.HasPrefix(after, ") "))
	}
	mark := runLen(after, '#')
	if strings.ContainsRune("->*", first(after)) {
		mark = 1
	}
	return mark > 0 && mark <= maxLevel && strings.HasPrefix(after[mark:], " ")
}

// escapesInline reports whether a backslash between two texts precedes a mention, or a mark that a converter has
// followed by a gap.
func escapesInline(before, after string) bool {
	switch first(after) {
	case '@':
		return (isSpace(last(before)) || last(before) == '(') && isWord(first(after[1:]))
	case '`', '[', ']':
		return strings.HasPrefix(after[1:], gap)
	}
	return false
}
