package search

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/blevesearch/bleve/v2/analysis/lang/ar"
	"github.com/blevesearch/snowballstem"
	"github.com/blevesearch/snowballstem/dutch"
	"github.com/blevesearch/snowballstem/english"
	"github.com/blevesearch/snowballstem/french"
	"github.com/blevesearch/snowballstem/german"
	"github.com/blevesearch/snowballstem/italian"
	"github.com/blevesearch/snowballstem/portuguese"
	"github.com/blevesearch/snowballstem/russian"
	"github.com/blevesearch/snowballstem/spanish"
	"golang.org/x/text/unicode/norm"
)

// A search for "servers" finds "server", because the query tries the word with other endings and
// articles. The language's stemmer decides which of these are still the same word. The index has no
// stems, so it does not depend on this file, and need not know the language of a message.

// language has what the words of a language may begin and end with.
type language struct {
	stem     func(string) string // nil: every form counts
	shortest int                 // letters of a word that has other forms
	articles []string            // that are written as part of the word
	endings  []string
}

func snowball(stem func(*snowballstem.Env) bool, endings string) *language {
	return &language{shortest: 4, endings: strings.Fields(endings), stem: func(word string) string {
		env := snowballstem.NewEnv(word)
		stem(env)
		return env.Current()
	}}
}

// latinLanguages are chosen by the person who searches; others by the script of a word.
var (
	latinLanguages = map[string]*language{
		"en": snowball(english.Stem, "s e es ed ing y ies ied"),
		"de": snowball(german.Stem, "e en em er ern es s"),
		"es": snowball(spanish.Stem, "a as o os e es s ar er ir ado ada ido ida ando iendo an en ó"),
		"fr": snowball(french.Stem, "s e es x al aux er ez é és ée ées ant ait"),
		"it": snowball(italian.Stem, "a e i o are ere ire ato ata ati ate ando"),
		"nl": snowball(dutch.Stem, "e en s"),
		"pt": snowball(portuguese.Stem, "a as o os e es s ar er ir ado ada ido ida ando am em ou"),
	}
	russianLanguage = snowball(russian.Stem, "а я ы и е у ю о ь й ой ей ом ем ов ев ам ям ах ях ами ями ью ия ие ии ию "+
		"ый ий ая ое ые ого ому ым ых ую ть ет ит ют ят л ла ло ли")
	arabicLanguage = &language{
		shortest: 3, articles: strings.Fields("ال وال بال كال فال لل و"), endings: strings.Fields("ه ات ون ين"),
		stem: func(word string) string { return string(filter([]byte(word), ar.NewArabicStemmerFilter())) },
	}
	hebrewLanguage = &language{shortest: 3, articles: strings.Fields("ה ו ב ל מ ש וה שה מה וב ול שב")}
)

// longestInflected is the length of the longest word that has other forms, in letters.
const longestInflected = 30

// inflections returns other forms of a word, which is given as it was typed and folded. They have not
// been folded. Many are no real words, and so find nothing.
func inflections(typed, folded, languageTag string) []string {
	first, _ := utf8.DecodeRuneInString(folded)
	typed = strings.ToLower(norm.NFKC.String(typed))
	switch {
	case unicode.Is(unicode.Arabic, first):
		return arabicLanguage.forms(folded)
	case unicode.Is(unicode.Hebrew, first):
		return hebrewLanguage.forms(folded)
	case unicode.Is(unicode.Cyrillic, first):
		return russianLanguage.forms(strings.ReplaceAll(typed, "ё", "е"))
	case !unicode.Is(unicode.Latin, first):
		return nil
	}
	forms := latinLanguages["en"].forms(typed)
	code, _, _ := strings.Cut(strings.ReplaceAll(strings.ToLower(languageTag), "_", "-"), "-")
	if l := latinLanguages[code]; l != nil && code != "en" {
		forms = append(forms, l.forms(typed)...)
	}
	return forms
}

func (l *language) forms(word string) (forms []string) {
	if n := utf8.RuneCountInString(word); n < l.shortest || n > longestInflected || strings.ContainsFunc(word, unicode.IsDigit) {
		return nil
	}
	stem := ""
	if l.stem != nil {
		stem = l.stem(word)
	}
	for _, root := range l.roots(word, stem) {
		for _, article := range append([]string{""}, l.articles...) {
			for _, ending := range append([]string{""}, l.endings...) {
				if form := article + root + ending; l.stem == nil || l.stem(form) == stem {
					forms = append(forms, form)
				}
			}
		}
	}
	return forms
}

// roots returns what a word may be without its article and ending.
func (l *language) roots(word, stem string) []string {
	if l.stem == nil { // other first letters than the article too often belong to the word
		if rest, ok := strings.CutPrefix(word, l.articles[0]); ok && utf8.RuneCountInString(rest) >= l.shortest {
			return []string{word, rest}
		}
		return []string{word}
	}
	last, _ := utf8.DecodeLastRuneInString(stem)
	roots := []string{stem}
	if last < utf8.RuneSelf {
		roots = append(roots, stem+string(last)) // stopped
	}
	for _, ending := range l.endings {
		if root, ok := strings.CutSuffix(word, ending); ok && !slices.Contains(roots, root) {
			roots = append(roots, root)
		}
	}
	return roots
}
