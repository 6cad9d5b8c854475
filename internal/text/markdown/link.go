package markdown

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file decides where an address ends, and which addresses are links.

const (
	maxAddress     = 2048 // in UTF-16
	maxParentheses = 3    // within each other, in the address of a labelled link
)

// target is where a link leads, and how that was typed.
type target struct {
	typed, href, title string
	labelled, angled   bool
}

func (t *target) node(label []Inline) Inline {
	return Inline{Kind: Link, Labelled: t.labelled, Angled: t.angled, Text: t.typed, Href: t.href, Title: t.title, Children: label}
}

var phoneNumber = regexp.MustCompile(`^\+?[\d().-]{2,30}\d$`)

// safeHref returns the URL of an address that may be followed: one with http, https, mailto or tel, or one that
// begins with "www.".
func safeHref(address string) (string, bool) {
	if utf16Len(address) > maxAddress || strings.ContainsFunc(address, isSpaceOrControl) {
		return "", false
	}
	if hasPrefixFold(address, "tel:") {
		return address, phoneNumber.MatchString(address[len("tel:"):])
	}
	if hasPrefixFold(address, "www.") {
		address = "https://" + address
	}
	return normalizeURL(address)
}

func isSpaceOrControl(r rune) bool { return isSpace(r) || unicode.IsControl(r) }

// webSchemeLen returns the length of the "http://" or "https://" with which a text begins, or 0.
func webSchemeLen(text string) int {
	for _, scheme := range [...]string{"https://", "http://"} {
		if hasPrefixFold(text, scheme) {
			return len(scheme)
		}
	}
	return 0
}

// bareAddress returns the address with which a text begins, without the punctuation of the sentence, or "".
func bareAddress(text string) string {
	n := 0
	switch scheme := webSchemeLen(text); {
	case scheme > 0:
		n = webAddressLen(text, scheme+ipv6Len(text[scheme:]))
	case hasPrefixFold(text, "www.") && unicode.In(first(text[len("www."):]), unicode.L, unicode.N):
		n = webAddressLen(text, len("www."))
	case hasPrefixFold(text, "mailto:"):
		n = contactLen(text, "mailto:", func(r rune) bool { return !endsPath(r) && !strings.ContainsRune("()[]", r) })
	case hasPrefixFold(text, "tel:"):
		n = contactLen(text, "tel:", func(r rune) bool { return isDigit(r) || strings.ContainsRune("+().-", r) })
	default:
		return ""
	}
	return trimPunctuation(text[:n])
}

// contactLen returns the length of a scheme with the characters of a class after it; 0 if none follows.
func contactLen(text, scheme string, class func(rune) bool) int {
	n := prefixLen(text[len(scheme):], class)
	if n == 0 {
		return 0
	}
	return len(scheme) + n
}

// ipv6Len returns the length of the "[::1]" with which a text begins, or 0.
func ipv6Len(text string) int {
	inner, ok := strings.CutPrefix(text, "[")
	if !ok {
		return 0
	}
	n := prefixLen(inner, func(r rune) bool { return isHexDigit(r) || r == ':' || r == '.' })
	if n == 0 || first(inner[n:]) != ']' {
		return 0
	}
	return n + len("[]")
}

// webAddressLen returns the length of an address whose host begins at an index. A host ends before any
// punctuation that no host has. A path ends only before what people put around links.
func webAddressLen(text string, host int) int {
	end := host + prefixLen(text[host:], func(r rune) bool { return isLetterLike(r) || strings.ContainsRune(".~_%:+-", r) })
	if dot := strings.LastIndexByte(text[host:end], '.'); dot >= 0 {
		// No top-level domain mixes scripts: letters of another one belong to the sentence.
		domain := host + dot + 1
		letters := prefixLen(text[domain:end], isASCIILetter)
		if letters >= 2 && first(text[domain+letters:end]) >= utf8.RuneSelf {
			return domain + letters
		}
	}
	if !strings.ContainsRune("/?#", first(text[end:])) {
		return end
	}
	for i, r := range text[end:] {
		if endsPath(r) || strings.HasPrefix(text[end+i:], "](") {
			return end + i
		}
	}
	return len(text)
}

// endsPath reports whether a character is a space, or one of the quotation marks, brackets and stops that people
// put around an address.
func endsPath(r rune) bool {
	if isAlphanumeric(r) {
		return false
	}
	return isSpace(r) || strings.ContainsRune("<>\"`“”„‟«»‹›「」『』《》〈〉【】（）［］｛｝，。、；：！？｜،؛؟۔।॥։።។", r)
}

// trimPunctuation removes the marks of the sentence from the end of an address, and brackets that it did not open.
func trimPunctuation(address string) string {
	const opens, closes = "([{", ")]}"
	var unopened [len(opens)]int
	for i := range unopened {
		unopened[i] = strings.Count(address, closes[i:i+1]) - strings.Count(address, opens[i:i+1])
	}
	return strings.TrimRightFunc(address, func(r rune) bool {
		if i := strings.IndexRune(closes, r); i >= 0 {
			unopened[i]--
			return unopened[i] >= 0
		}
		return strings.ContainsRune(".,:;!?'*_~|…’‘–—", r)
	})
}

// angledAddress parses the <address> with which a text begins, and returns its length; 0 if there is none.
func angledAddress(text string) (*target, int) {
	rest := text[len("<"):]
	scheme := webSchemeLen(rest)
	if hasPrefixFold(rest, "mailto:") {
		scheme = len("mailto:")
	}
	if scheme == 0 {
		return nil, 0
	}
	n := prefixLen(rest, func(r rune) bool { return !isSpace(r) && r != '<' && r != '>' })
	if n == scheme || first(rest[n:]) != '>' {
		return nil, 0
	}
	href, ok := safeHref(rest[:n])
	if !ok {
		return nil, 0
	}
	return &target{typed: rest[:n], href: href, angled: true}, n + len("<>")
}

// destination parses the (address "title") with which a text begins, and returns its length; 0 if there is none.
func destination(text string) (*target, int) {
	rest, ok := strings.CutPrefix(text, "(")
	if !ok {
		return nil, 0
	}
	angled := strings.HasPrefix(rest, "<")
	var typed string
	if angled {
		n := strings.IndexAny(rest[1:], "<>\n")
		if n < 0 || rest[1+n] != '>' {
			return nil, 0
		}
		typed, rest = rest[1:1+n], rest[n+len("<>"):]
	} else {
		n := plainDestinationLen(rest)
		typed, rest = rest[:n], rest[n:]
	}
	if typed == "" {
		return nil, 0
	}
	title, rest := cutTitle(rest)
	rest, ok = strings.CutPrefix(rest, ")")
	if !ok {
		return nil, 0
	}
	href, ok := safeHref(strings.ReplaceAll(typed, " ", "%20"))
	if !ok {
		return nil, 0
	}
	return &target{typed: typed, href: href, title: title, labelled: true, angled: angled}, len(text) - len(rest)
}

// plainDestinationLen returns the length of an address that has its own parentheses in pairs; 0 if there is none.
func plainDestinationLen(text string) int {
	depth := 0
	for i, r := range text {
		switch {
		case r == '<', r == '>', isSpace(r) && depth > 0, r == '(' && depth == maxParentheses:
			return 0
		case isSpace(r), r == ')' && depth == 0:
			if utf16Len(text[:i]) >= maxAddress {
				return 0
			}
			return i
		case r == '(':
			depth++
		case r == ')':
			depth--
		}
	}
	return 0
}

// cutTitle removes a title in quotation marks, with the spaces around it, from the start of a text.
func cutTitle(text string) (title, rest string) {
	quoted := strings.TrimLeft(text, " \n")
	quote := first(quoted)
	if len(quoted) == len(text) || quote != '"' && quote != '\'' {
		return "", text
	}
	end := 1 + prefixLen(quoted[1:], func(r rune) bool { return r != quote && r != '\n' })
	if first(quoted[end:]) != quote {
		return "", text
	}
	return quoted[1:end], strings.TrimLeft(quoted[end+1:], " ")
}
