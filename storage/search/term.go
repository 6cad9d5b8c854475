package search

import (
	"cmp"
	"encoding/binary"
	"math"
	"math/bits"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

// term is the first 12 bytes of a word, as integers that sort as the bytes do. Words that begin
// alike may share one: the index only finds candidates.
type term struct {
	high uint64
	low  uint32
}

const termSize = 12

func (a term) compare(b term) int {
	if c := cmp.Compare(a.high, b.high); c != 0 {
		return c
	}
	return cmp.Compare(a.low, b.low)
}

// wideFrom follows the characters of which a term has one byte.
const wideFrom = 0x2000

// makeTerm encodes folded text. It also returns how many bytes the text fills.
//
// A letter of a script below wideFrom takes one byte instead of two or three. A byte of 0x80 or more
// comes first when the script, which is a window of 128 characters, changes. So 12 bytes hold
// about 11 letters of any alphabet. The encoding of a text begins with that of its beginning.
func makeTerm(text []byte) (t term, n int) {
	var b [termSize]byte
	window := rune(0)
	for i := 0; i < len(text) && n < termSize; {
		if text[i] < utf8.RuneSelf && window == 0 {
			b[n] = text[i]
			i, n = i+1, n+1
			continue
		}
		r, size := utf8.DecodeRune(text[i:])
		if r >= wideFrom {
			n += copy(b[n:], text[i:i+size])
			i += size
			continue
		}
		i += size
		if w := r >> 7; w != window {
			b[n] = 0x80 | byte(w)
			n, window = n+1, w
		}
		if n < termSize {
			b[n] = max(1, byte(r&0x7F)) // zero ends a term
			n++
		}
	}
	return term{binary.BigEndian.Uint64(b[:8]), binary.BigEndian.Uint32(b[8:])}, n
}

// termAt returns the term of text[from:to]. For ASCII it loads a whole term and clears the bytes after
// the word, because the CPU mispredicts the end of a loop over each word.
func termAt(text []byte, from, to int) term {
	if rest := text[from:]; len(rest) >= termSize {
		n := uint(to - from)
		high := binary.BigEndian.Uint64(rest) &^ (math.MaxUint64 >> (8 * n))
		low := binary.BigEndian.Uint32(rest[8:]) &^ (math.MaxUint32 >> (8 * (max(n, 8) - 8)))
		if (high|uint64(low))&notASCII == 0 {
			return term{high, low}
		}
	}
	t, _ := makeTerm(text[from:to])
	return t
}

// sharesByte reports whether makeTerm encodes a character like another one.
func sharesByte(r rune) bool { return r < wideFrom && r&0x7F <= 1 }

// marks are a small filter: a document that lacks a mark of a term does not have the term.
type marks struct{ starts, terms uint64 }

// markedStart is how many bytes of a term a mark in marks.starts depends on.
const markedStart = 3

// mixer is the multiplier of Fibonacci hashing.
const mixer = 0x9E3779B97F4A7C15

func mark(v uint64) uint64 { return 1 << (v * mixer >> 58) }

// A follower is one byte that stands for the word after a term. It finds phrases without reading all
// messages that have their words.
const (
	anyFollower = iota // of a pattern: it does not matter; of a term: it may be one of several
	noFollower
	firstFollower
)

// wordFollower returns the byte that stands for a word. It passes over the letters that respelling adds,
// so muller and mueller have the same.
func wordFollower(text []byte) byte {
	var sum uint64
	for _, c := range text {
		next := bits.RotateLeft64(sum, 7) + uint64(c)
		if c|4 != 'e' { // nor a
			sum = next
		}
	}
	return firstFollower + byte((sum^sum>>32)*mixer>>32%(256-firstFollower))
}

func (m *marks) add(v term) {
	m.starts |= mark(v.high >> (64 - 8*markedStart))
	m.terms |= mark(v.high + uint64(v.low))
}

// require adds the marks of all terms that satisfy a pattern.
func (m *marks) require(p *pattern) {
	if p.size == 0 || p.size >= markedStart {
		m.starts |= mark(p.high >> (64 - 8*markedStart))
	}
	if p.size == 0 {
		m.terms |= mark(p.high + uint64(p.low))
	}
}

func (m *marks) have(of *marks) bool {
	return m.starts&of.starts == of.starts && m.terms&of.terms == of.terms
}

// Terms that no word has say who wrote a message and what is in it.
const (
	markAuthor = 1
	markHas    = 2
	markSymbol = 3
)

// authorTerm mixes the bits of an id, because ids begin with a time and would all share one bucket.
func authorTerm(user engine.ID) term {
	stamp, origin := binary.BigEndian.Uint64(user[:8]), binary.BigEndian.Uint64(user[8:])
	return term{high: markAuthor<<56 | (stamp+origin*mixer)*mixer>>8, low: uint32((origin + stamp*mixer) * mixer >> 32)}
}

// symbolTerm gives each symbol of ASCII a bucket of its own.
func symbolTerm(r rune) term {
	return term{high: markSymbol<<56 | uint64(r>>4&0xF)<<48 | uint64(r&0xF)<<40 | uint64(r)}
}

var (
	linkTerm = term{high: markHas<<56 | 'l'<<48}
	fileTerm = term{high: markHas<<56 | 'f'<<48}
)

// pattern selects one term, or all with a beginning.
type pattern struct {
	term
	mask term // of the bits that count
	size int  // bytes that count; 0: all
	next byte // the follower
}

func exactly(t term) pattern { return pattern{term: t, mask: term{^uint64(0), ^uint32(0)}} }

// beginningWith returns the pattern of terms whose first n bytes are those of t.
func beginningWith(t term, n int) pattern {
	if n >= termSize {
		return exactly(t)
	}
	p := pattern{term: t, size: n}
	if n < 8 {
		p.mask.high = ^(^uint64(0) >> (8 * n))
	} else {
		p.mask = term{^uint64(0), ^(^uint32(0) >> (8 * (n - 8)))}
	}
	return p
}

// last returns the highest term that satisfies the pattern. The lowest is its own.
func (p *pattern) last() term { return term{p.high | ^p.mask.high, p.low | ^p.mask.low} }

func (p *pattern) matches(high uint64, low uint32) bool {
	return (high^p.high)&p.mask.high == 0 && (low^p.low)&p.mask.low == 0
}

func (p *pattern) allows(follower byte) bool {
	return p.next == anyFollower || follower == p.next || follower == anyFollower
}
