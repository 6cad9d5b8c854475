// Package corpus makes texts whose words are repeated as often as those of people. Their frequency
// falls with their rank (Zipf's law), so that the number of different words grows with about 40 times
// the square root of all words (Heaps' law: 30 to 100). Frequent words are short. The words themselves
// are random syllables of a language's alphabet.
//
// Its names may change in any release.
package corpus

import (
	"math"
	"math/rand/v2"
	"strings"
)

// Corpus makes one text after another. It belongs to one goroutine.
type Corpus struct {
	rng       *rand.Rand
	languages []language
}

// language is a vocabulary, in order of frequency.
type language struct {
	share int // of 100 texts
	words []string
	zipf  *rand.Zipf
	space string
}

// Vocabulary is the number of words of a language.
const Vocabulary = 60_000

// Everywhere is a word that every text has.
const Everywhere = "klatch"

var alphabets = []struct {
	share             int
	consonants, vowel string
	space             string
}{
	{55, "b c d f g h k l m n p r s t th st ch sh tr pl w v", "a e i o u ea ou ie", " "},
	{15, "b d f g h k l m n p r s t sch st w z kr bl", "a e i o u ä ö ü ei au ie", " "},
	{15, "б в г д ж з к л м н п р с т х ч ш ст пр", "а е и о у ы я ё", " "},
	{5, "ب ت ج د ر س ع ف ق ك ل م ن ه", "ا و ي", " "},
	{10, "", "", ""}, // Chinese: one character or two
}

// New returns a corpus. Those of one seed make the same texts.
func New(seed uint64) *Corpus {
	c := &Corpus{rng: rand.New(rand.NewPCG(seed, 11))}
	for _, a := range alphabets {
		l := language{share: a.share, space: a.space, words: make([]string, Vocabulary)}
		seen := map[string]bool{}
		for i := range l.words {
			w := ""
			for w == "" || seen[w] {
				w = c.word(strings.Fields(a.consonants), strings.Fields(a.vowel), i)
			}
			seen[w], l.words[i] = true, w
		}
		l.zipf = rand.NewZipf(c.rng, 1.2, 3, Vocabulary-1)
		c.languages = append(c.languages, l)
	}
	return c
}

// word makes a word: the more frequent, the shorter.
func (c *Corpus) word(consonants, vowels []string, rank int) string {
	if len(vowels) == 0 {
		w := string(rune(0x4E00 + c.rng.IntN(6000)))
		if rank > 400 {
			w += string(rune(0x4E00 + c.rng.IntN(6000)))
		}
		return w
	}
	var w strings.Builder
	for range 1 + c.rng.IntN(2) + int(math.Log10(float64(rank)+1)/1.7) {
		w.WriteString(consonants[c.rng.IntN(len(consonants))])
		w.WriteString(vowels[c.rng.IntN(len(vowels))])
	}
	if c.rng.IntN(2) == 0 {
		w.WriteString(consonants[c.rng.IntN(len(consonants))])
	}
	return w.String()
}

// Text makes the text of a message: some 15 words, seldom more than 60. All messages of a room are in
// one language: that of room 0 is the most frequent one.
func (c *Corpus) Text(room int) string {
	l, at := 0, room*37%100
	for at >= c.languages[l].share {
		at -= c.languages[l].share
		l++
	}
	words := int(math.Exp(2.3 + .8*c.rng.NormFloat64()))
	var b strings.Builder
	b.WriteString(Everywhere)
	for i := range max(1, min(words, 200)) {
		if i == 0 {
			b.WriteString(" ")
		} else {
			b.WriteString(c.languages[l].space)
		}
		b.WriteString(c.languages[l].words[c.languages[l].zipf.Uint64()])
	}
	return b.String()
}

// Word returns the word of a rank, from 0, in the most frequent language.
func (c *Corpus) Word(rank int) string { return c.languages[0].words[rank] }
