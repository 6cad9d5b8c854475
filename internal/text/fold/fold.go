// Package fold makes texts comparable: what people type finds what others wrote, whatever their
// letter case and accents.
package fold

import (
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// String returns a text in NFKC as it is compared.
func String(s string) string {
	folded := make([]byte, 0, len(s))
	for _, r := range norm.NFKC.String(s) {
		folded = Append(folded, r)
	}
	return string(folded)
}

// Append appends a character as it is compared: without its case and accents.
func Append(dst []byte, r rune) []byte {
	switch {
	case r < utf8.RuneSelf:
		if 'A' <= r && r <= 'Z' {
			r += 'a' - 'A'
		}
		return append(dst, byte(r))
	case r >= foldedEnd:
		if unicode.Is(unicode.Cf, r) || isVariation(r) {
			return dst
		}
		return utf8.AppendRune(dst, unicode.ToLower(r))
	}
	if s, ok := folded()[r]; ok {
		return append(dst, s...)
	}
	return utf8.AppendRune(dst, r)
}

// Digit returns the value of a decimal digit of any script.
func Digit(r rune) (value int, ok bool) {
	if !unicode.IsDigit(r) {
		return 0, false
	}
	zero := r
	for unicode.IsDigit(zero - 1) { // Unicode has digits in runs of ten, from zero
		zero--
	}
	return int(r-zero) % 10, true
}

// isVariation reports whether a character only says how the one before it is drawn.
func isVariation(r rune) bool { return 0xFE00 <= r && r <= 0xFE0F }

// foldedEnd follows the last script whose letters have accents.
const foldedEnd = 0x2000

// folded maps the characters that folding changes. Most texts are English and never need it.
var folded = sync.OnceValue(func() map[rune]string {
	m := map[rune]string{}
	fold := cases.Fold()
	for r := rune(utf8.RuneSelf); r < foldedEnd; r++ {
		if !unicode.IsLetter(r) && !unicode.IsMark(r) && !unicode.Is(unicode.Cf, r) {
			continue
		}
		s := strings.Map(func(r rune) rune {
			if isAccent(r) {
				return -1
			}
			return r
		}, norm.NFD.String(string(r)))
		s = strokes.Replace(fold.String(s))
		if s = norm.NFC.String(s); s != string(r) {
			m[r] = s
		}
	}
	return m
})

// strokes replaces letters that Unicode does not take for a letter with an accent, though people
// type the plain letter for them.
var strokes = strings.NewReplacer("ø", "o", "ł", "l", "đ", "d", "ħ", "h", "ŧ", "t", "ı", "i", "æ", "ae", "œ", "oe")

// isAccent reports whether a character is a mark without which people write the same word: an
// accent of Latin, Greek and Cyrillic letters, or a vowel point of Hebrew and Arabic. The vowel
// signs of Indic scripts and the voicing marks of kana make other words.
func isAccent(r rune) bool {
	const tatweel = 0x0640 // only makes an Arabic word wider
	return r == tatweel || unicode.Is(unicode.Cf, r) || unicode.Is(unicode.Mn, r) &&
		(0x0300 <= r && r <= 0x036F || 0x0483 <= r && r <= 0x0487 || 0x0591 <= r && r <= 0x05C7 ||
			0x0610 <= r && r <= 0x06ED || 0x1AB0 <= r && r <= 0x1AFF || 0x1DC0 <= r && r <= 0x1DFF)
}

// Unspaced reports whether a character belongs to a script that is written without spaces, or
// stands for itself.
func Unspaced(r rune) bool {
	switch {
	case r < 0x0E00:
		return false
	case r < 0x2000:
		return r <= 0x0EFF || // Thai, Lao
			0x1000 <= r && r <= 0x109F || // Myanmar
			0x1100 <= r && r <= 0x11FF || // Hangul Jamo
			0x1780 <= r && r <= 0x17FF // Khmer
	}
	return 0x2190 <= r && r <= 0x2BFF || // symbols
		0x2E80 <= r && r <= 0xA4CF || // Han, kana, Bopomofo, Yi
		0xA960 <= r && r <= 0xA97F || 0xAC00 <= r && r <= 0xD7FF || // Hangul
		0xF900 <= r && r <= 0xFAFF || // Han
		0x1F000 <= r && r <= 0x1FAFF || // emoji
		0x20000 <= r // Han
}
