package search

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// searchPart is a word, phrase or filter.
type searchPart struct {
	raw    string // as it was written
	not    bool
	key    string // of a filter
	text   string
	quoted bool
	or     bool // OR precedes it
}

var searchFilters = []string{"from", "in", "before", "after", "during", "on", "has"}

// quotes are the kinds of quotation marks. Languages differ in which of a kind opens, so any may.
var quotes = []string{`"“”„‟＂`, "«»", "‹›", "「」", "『』"}

// cutQuote cuts an opening quotation mark off a text, and returns those that may close it.
func cutQuote(s string) (rest, kind string) {
	r, n := utf8.DecodeRuneInString(s)
	for _, kind := range quotes {
		if strings.ContainsRune(kind, r) {
			return s[n:], kind
		}
	}
	return s, ""
}

// splitSearch divides a search into its parts. Whatever is no filter is text: an address, or an
// error: with its cause. A phrase may lack its second quotation mark, while it is being typed.
func splitSearch(s string) (parts []searchPart) {
	s = strings.TrimSpace(s)
	inner, kind := cutQuote(s)
	stray := false // a quotation mark neither begins nor ends a phrase
	for rest := s; rest != ""; rest = strings.TrimLeftFunc(rest, unicode.IsSpace) {
		var p searchPart
		p, rest = cutSearchPart(rest)
		stray = stray || p.hasStray(kind, rest)
		parts = append(parts, p)
	}
	if last, n := utf8.DecodeLastRuneInString(inner); stray && n > 0 && strings.ContainsRune(kind, last) {
		// Somebody has put quotation marks around a text that has some.
		return []searchPart{{raw: s, text: inner[:len(inner)-n], quoted: true}}
	}
	return joinAlternatives(parts)
}

// hasStray reports whether a part, which a text follows, has a quotation mark where nobody would begin
// or end a phrase.
func (p searchPart) hasStray(kind, rest string) bool {
	if strings.TrimSpace(p.text) == "" || strings.ContainsAny(p.text, kind) {
		return true
	}
	rest = strings.TrimLeft(rest, ",;")
	next, _ := utf8.DecodeRuneInString(rest)
	afterSpace := kind == quotes[0] && strings.TrimRightFunc(p.text, unicode.IsSpace) != p.text // « French » has spaces
	return p.quoted && rest != "" && (afterSpace || !unicode.IsSpace(next))
}

// cutSearchPart cuts the first part off a search that does not begin with a space.
func cutSearchPart(s string) (p searchPart, rest string) {
	rest = s
	if after, ok := strings.CutPrefix(rest, "-"); ok && isExcluded(after) {
		p.not, rest = true, after
	}
	word, _ := splitAt(rest, unicode.IsSpace)
	if key, value, _ := strings.Cut(word, ":"); isFilter(strings.ToLower(key), value) {
		p.key, rest = strings.ToLower(key), rest[len(key)+1:]
	}
	sigil := "" // of in:@"Bob Stone"
	if p.key != "" && (rest[0] == '@' || rest[0] == '#') {
		sigil, rest = rest[:1], rest[1:]
	}
	if inner, kind := cutQuote(rest); kind != "" {
		p.text, rest = splitAt(inner, func(r rune) bool { return strings.ContainsRune(kind, r) })
		_, n := utf8.DecodeRuneInString(rest)
		p.quoted, rest = n > 0, rest[n:]
	} else {
		p.text, rest = splitAt(rest, unicode.IsSpace)
	}
	p.raw, p.text = s[:len(s)-len(rest)], sigil+p.text
	return p, rest
}

// isExcluded reports whether a hyphen before a text leaves it out. That of --force, -1 and -> does not.
func isExcluded(s string) bool {
	if _, kind := cutQuote(s); kind != "" {
		return true
	}
	r, _ := utf8.DecodeRuneInString(strings.TrimLeft(s, "#@"))
	return unicode.IsLetter(r) || unicode.Is(unicode.So, r) && r != utf8.RuneError
}

// isFilter reports whether key:value is a filter. "in: main", on:click and on:8080 are not.
func isFilter(key, value string) bool {
	if key == "on" {
		value, _ = cutQuote(value)
		return looksLikePeriod(strings.TrimRight(value, quotes[0]))
	}
	return value != "" && slices.Contains(searchFilters, key)
}

// joinAlternatives marks the part after each OR, and drops OR and AND. At either end they are words.
func joinAlternatives(parts []searchPart) (joined []searchPart) {
	for i := 0; i < len(parts); i++ {
		if word := parts[i].raw; (word == "OR" || word == "AND") && i > 0 && i+1 < len(parts) {
			i++
			parts[i].or = word == "OR"
		}
		joined = append(joined, parts[i])
	}
	return joined
}

func splitAt(s string, end func(rune) bool) (before, rest string) {
	if i := strings.IndexFunc(s, end); i >= 0 {
		return s[:i], s[i:]
	}
	return s, ""
}

// asText returns an excluded word or phrase as one that messages must have.
func (p searchPart) asText() searchPart {
	if p.not = false; !p.quoted && p.raw == "-"+p.text {
		p.text = p.raw
		p.raw = `"` + strings.Map(withoutQuotes, p.raw) + `"`
	} else {
		p.raw = p.raw[1:]
	}
	return p
}

func withoutQuotes(r rune) rune {
	if strings.ContainsRune(quotes[0], r) {
		return ' '
	}
	return r
}

// literalSearch returns the words that a search leaves out, and the search that has them as text.
func literalSearch(parts []searchPart) (excluded []string, literal string) {
	var all []string
	for _, p := range parts {
		if p.or {
			all = append(all, "OR")
		}
		if p.not && p.key == "" {
			excluded, p = append(excluded, p.raw), p.asText()
		}
		all = append(all, p.raw)
	}
	if excluded == nil {
		return nil, ""
	}
	return excluded, strings.Join(all, " ")
}
