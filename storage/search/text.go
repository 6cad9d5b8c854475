package search

import (
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/clipperhouse/uax29/v2/words"
	"golang.org/x/text/unicode/norm"

	"github.com/klatch-chat/klatch/internal/fold"
)

// maxText is how many bytes of a message are searched.
const maxText = 256 << 10

// Text is the words of a text. It can be used for one text after another, by one goroutine.
//
// Words are the segments of UAX #29, divided at every character that is neither a letter nor a
// digit: example.org and foo_bar have two each. Han, kana, Hangul, emoji and the scripts of South
// East Asia are written without spaces, so each of their characters is a word. The parts of
// getUserName are getusername, username and name, so that each is found by its beginning.
type Text struct {
	folded []byte
	words  []word
}

type word struct {
	from, to   int // its folded text in Text.folded
	start, end int // its place in the original text
	at         int // its number; the parts of a word have the number of the whole
	char       bool
	joined     bool // a character that directly follows the one before it
}

// ascii says which bytes words consist of. Whether others do is for UAX #29 to decide.
var ascii = func() (t [utf8.RuneSelf]bool) {
	for c := range t {
		t[c] = '0' <= c && c <= '9' || isUpper(byte(c)) || isLower(byte(c))
	}
	return t
}()

func isUpper(c byte) bool { return 'A' <= c && c <= 'Z' }
func isLower(c byte) bool { return 'a' <= c && c <= 'z' }

// Set replaces the text.
func (t *Text) Set(s string) {
	if cap(t.folded) > 2*maxText {
		*t = Text{}
	}
	t.folded, t.words = t.folded[:0], t.words[:0]
	s = s[:min(len(s), maxText)]
	for i := 0; i < len(s); i++ {
		start, plain := i, true
		for ; i < len(s) && (s[i] >= utf8.RuneSelf || ascii[s[i]]); i++ {
			plain = plain && s[i] < utf8.RuneSelf
		}
		switch {
		case start == i:
		case plain:
			t.addPlain(s, start, i)
		case t.addLetters(s, start, i):
		default:
			for it := words.FromString(s[start:i]); it.Next(); {
				t.addSegment(s, start+it.Start(), start+it.End())
			}
		}
	}
}

// next returns the number of the next word.
func (t *Text) next() int {
	if len(t.words) == 0 {
		return 0
	}
	return t.words[len(t.words)-1].at + 1
}

// maxParts is the length of the longest word that is searched for parts. Longer ones are data.
const maxParts = 48

// addPlain adds a word of ASCII letters and digits, and its parts.
func (t *Text) addPlain(s string, start, end int) {
	from, at := len(t.folded), t.next()
	for i := start; i < end; i++ {
		c := s[i]
		if isUpper(c) {
			c += 'a' - 'A'
		}
		t.folded = append(t.folded, c)
	}
	t.words = append(t.words, word{from: from, to: len(t.folded), start: start, end: end, at: at})
	if end-start > maxParts {
		return
	}
	for i := start + 1; i < end; i++ {
		if isUpper(s[i]) && (!isUpper(s[i-1]) || i+1 < end && isLower(s[i+1])) {
			t.words = append(t.words, word{from: from + i - start, to: len(t.folded), start: i, end: end, at: at})
		}
	}
}

// letter is a character that only ever continues a word, as it is compared.
type letter struct {
	size   uint8 // 0: no such character
	folded [4]byte
}

// letters has those that take two bytes: of Latin, Greek, Cyrillic, Hebrew and Arabic.
var letters = sync.OnceValue(func() *[0x800]letter {
	t := new([0x800]letter)
	for r := rune(utf8.RuneSelf); int(r) < len(t); r++ {
		around := words.FromString("a" + string(r) + "a")
		around.Next()
		f := fold.Append(nil, r)
		if unicode.IsLetter(r) && norm.NFKC.IsNormalString(string(r)) && around.End() == 4 && len(f) <= len(t[r].folded) {
			t[r].size = uint8(copy(t[r].folded[:], f))
		}
	}
	return t
})

// addLetters adds a word of letters and ASCII digits, and reports whether the text is one. That
// spares most texts the general rules.
func (t *Text) addLetters(s string, start, end int) bool {
	from, known := len(t.folded), letters()
	for i := start; i < end; i++ {
		c := s[i]
		switch {
		case isUpper(c):
			t.folded = append(t.folded, c+'a'-'A')
		case c < utf8.RuneSelf:
			t.folded = append(t.folded, c)
		default:
			r, size := utf8.DecodeRuneInString(s[i:end])
			if int(r) >= len(known) || known[r].size == 0 {
				t.folded = t.folded[:from]
				return false
			}
			t.folded = append(t.folded, known[r].folded[:known[r].size]...)
			i += size - 1
		}
	}
	t.words = append(t.words, word{from: from, to: len(t.folded), start: start, end: end, at: t.next()})
	return true
}

// addSegment adds the words of a segment that has other characters too.
func (t *Text) addSegment(s string, start, end int) {
	v, first := s[start:end], len(t.words)
	exact := norm.NFKC.IsNormalString(v)
	if !exact {
		v = norm.NFKC.String(v)
	}
	open, single := false, false
	for i, r := range v {
		if unicode.IsMark(r) || unicode.Is(unicode.Cf, r) {
			if open {
				t.folded = fold.Append(t.folded, r)
			}
			continue
		}
		char := fold.Unspaced(r)
		part := unicode.IsLetter(r) || unicode.IsNumber(r) || char && unicode.Is(unicode.So, r)
		if open && (!part || char || single) {
			t.closeWord(start + i)
			open = false
		}
		if part && !open {
			t.words = append(t.words, word{from: len(t.folded), start: start + i, at: t.next(), char: char})
			open, single = true, char
		}
		if part {
			t.folded = fold.Append(t.folded, r)
		}
	}
	if open {
		t.closeWord(end)
	}
	for i := first; i < len(t.words); i++ {
		w := &t.words[i]
		if !exact { // the places in v are not those in s
			w.start, w.end = start, end
		}
		w.joined = w.char && i > 0 && t.words[i-1].char && t.words[i-1].end >= w.start
	}
}

// closeWord ends the last word. Some characters leave nothing when they are folded.
func (t *Text) closeWord(end int) {
	w := &t.words[len(t.words)-1]
	if w.to, w.end = len(t.folded), end; w.from == w.to {
		t.words = t.words[:len(t.words)-1]
	}
}

// textOf returns the folded text of a word.
func (t *Text) textOf(w *word) []byte { return t.folded[w.from:w.to] }

// followers appends the follower of each word. The terms are those of the text. Characters of
// scripts without spaces need none, because their terms are pairs.
func (t *Text) followers(dst []byte, terms []term) []byte {
	next := 0
	for i := range t.words {
		for next < len(t.words) && t.words[next].at <= t.words[i].at {
			next++
		}
		switch {
		case next == len(t.words) || t.words[i].char || t.words[next].char:
			dst = append(dst, noFollower)
		case next+1 < len(t.words) && t.words[next+1].at == t.words[next].at:
			dst = append(dst, anyFollower)
		default:
			dst = append(dst, terms[next].follower())
		}
	}
	return dst
}

// terms appends what the index has of the text: each word, and for each character of a script
// without spaces the pair that it makes with the next one.
func (t *Text) terms(dst []term) []term {
	for i := range t.words {
		to := t.words[i].to
		if i+1 < len(t.words) && t.words[i+1].joined {
			to = t.words[i+1].to
		}
		v, _ := makeTerm(t.folded[t.words[i].from:to])
		dst = append(dst, v)
	}
	return dst
}
