package search

import (
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis"
	"github.com/blevesearch/bleve/v2/analysis/lang/ar"
	"github.com/blevesearch/bleve/v2/analysis/lang/fa"
	"github.com/blevesearch/bleve/v2/analysis/lang/hi"
	"golang.org/x/text/unicode/norm"

	"github.com/klatch-chat/klatch/internal/text/fold"
)

// This file says what each character is, and how it is compared. The index depends on all of it: a
// change needs a new version of the index in package storage.

// class is the part that a character plays in a text.
type class uint8

const (
	classSpace  class = iota
	classSymbol       // punctuation too
	classMark         // belongs to the character before it
	classChar         // a word by itself: see Text
	classLower        // any letter but a capital
	classUpper
	classDigit
)

// letter is a character as it is compared.
type letter struct {
	class  class
	size   uint8
	folded [6]byte

	// Only in the table of letters, and not for ASCII.
	stable bool // NFKC neither replaces it nor joins it to the character before it
	small  bool // of classLower, and without another spelling
}

// letters has the characters of most alphabets, so that they cost one lookup.
var letters = sync.OnceValue(func() *[wideFrom]letter {
	t := new([wideFrom]letter)
	for r := range rune(wideFrom) {
		l, s := makeLetter(r), string(r)
		l.stable = r >= utf8.RuneSelf && norm.NFKC.PropertiesString(s).BoundaryBefore() && norm.NFKC.IsNormalString(s)
		l.small = l.class == classLower && respelling(r) == 0
		t[r] = l
	}
	return t
})

func makeLetter(r rune) (l letter) {
	var buf [4 * utf8.UTFMax]byte
	r = plainRune(r)
	folded := fold.Append(buf[:0], r)
	if unicode.Is(unicode.Arabic, r) {
		folded = filter(filter([]byte(string(folded)), ar.NewArabicNormalizeFilter()), fa.NewPersianNormalizeFilter())
	}
	if unicode.Is(unicode.Devanagari, r) {
		folded = filter([]byte(string(folded)), hi.NewHindiNormalizeFilter())
	}
	l.class, l.size = classOf(r), uint8(copy(l.folded[:], folded))
	if l.size == 0 && l.class != classSpace { // such as the tatweel, which only makes a word wider
		l.class = classMark
	}
	return l
}

func classOf(r rune) class {
	switch {
	case unicode.IsUpper(r):
		return classUpper
	case unicode.IsLetter(r) || unicode.IsNumber(r):
		if fold.Unspaced(r) {
			return classChar
		}
		if r <= '9' {
			return classDigit
		}
		return classLower
	case unicode.IsSpace(r) || unicode.IsControl(r):
		return classSpace
	case unicode.IsMark(r) || unicode.Is(unicode.Cf, r):
		return classMark
	case fold.Unspaced(r) && unicode.Is(unicode.So, r):
		return classChar
	}
	return classSymbol
}

func isSkinTone(r rune) bool { return 0x1F3FB <= r && r <= 0x1F3FF }

// plainRune returns the character that people type in place of another one.
func plainRune(r rune) rune {
	switch r {
	case '’', '‘', '‚', 'ʼ', '´', '׳':
		return '\''
	case '“', '”', '„', '‟', '״':
		return '"'
	case '‐', '−':
		return '-'
	case 'ך', 'ם', 'ן', 'ף', 'ץ': // a final letter precedes its usual form
		return r + 1
	case '\u0901', '\u0902': // the dot of हिंदी, which is also written हिन्दी
		return 'न'
	case 'ۀ', 'ە':
		return 'ه'
	}
	if value, ok := fold.Digit(r); ok {
		return '0' + rune(value)
	}
	return r
}

// filter applies one of Bleve's filters to a word.
func filter(word []byte, f analysis.TokenFilter) []byte {
	return f.Filter(analysis.TokenStream{{Term: word}})[0].Term
}

// respelling returns the letter that people add where they cannot type one: ü is ue. Else it returns 0.
func respelling(r rune) byte {
	switch r {
	case 'ä', 'ö', 'ü', 'ø', 'Ä', 'Ö', 'Ü', 'Ø':
		return 'e'
	case 'å', 'Å':
		return 'a'
	}
	return 0
}

// opens and closes report whether a symbol is punctuation before or after the words of a sentence.
// A search does not insist on these.
func opens(r rune) bool {
	return strings.ContainsRune("¿¡•`", r) || unicode.In(r, unicode.Ps, unicode.Quotation_Mark) || r != '-' && unicode.Is(unicode.Pd, r)
}

func closes(r rune) bool {
	return r == '`' || unicode.In(r, unicode.Terminal_Punctuation, unicode.Pe, unicode.Quotation_Mark) || r != '-' && unicode.Is(unicode.Pd, r)
}
