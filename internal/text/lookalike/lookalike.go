// Package lookalike finds names that people take for each other. web/src/text/lookalike.ts has the same
// rules, and the tests of both read testdata/outlines.json.
package lookalike

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// latin maps small letters of other scripts, and digits, to the Latin letter that they or their capitals
// are taken for: the most usual ones of confusables.txt (UTS #39).
var latin = func() map[rune]rune {
	const from = "авекмнорстухіјѕԁһԛԝӏαβεζηικμνορτυχ01"
	const to = "abekmhopctyxijsdhqwlabezhikmvoptyxol"
	m := map[rune]rune{}
	for i, r := range []rune(from) {
		m[r] = rune(to[i])
	}
	return m
}()

// Outline returns what a name looks like at a glance. Two names with the same outline are easily taken
// for each other.
func Outline(name string) string {
	seen := strings.Map(glyph, norm.NFKD.String(name))
	seen = strings.ReplaceAll(seen, "rn", "m")
	seen = strings.ReplaceAll(seen, "vv", "w")
	return cmp.Or(seen, name)
}

// glyph returns what a character is taken for, or -1 if readers overlook it.
func glyph(r rune) rune {
	if r < utf8.RuneSelf {
		return asciiGlyphs[r]
	}
	return findGlyph(r)
}

var asciiGlyphs = func() (glyphs [utf8.RuneSelf]rune) {
	for r := range glyphs {
		glyphs[r] = findGlyph(rune(r))
	}
	return glyphs
}()

func findGlyph(r rune) rune {
	r = unicode.ToLower(withoutOutline(r))
	if !unicode.In(r, unicode.L, unicode.N, unicode.S) {
		return -1
	}
	if l, ok := latin[r]; ok {
		r = l
	}
	switch r {
	case 'i':
		return 'l'
	case 'ς': // JavaScript chooses between the two small sigmas by their place
		return 'σ'
	}
	return r
}

// withoutOutline decomposes the outlined letters and digits of Unicode 16. Browsers know them, and Go's
// tables may be older.
func withoutOutline(r rune) rune {
	const a, zero = 0x1CCD6, 0x1CCF0
	switch {
	case a <= r && r < a+26:
		return 'A' + r - a
	case zero <= r && r < zero+10:
		return '0' + r - zero
	}
	return r
}
