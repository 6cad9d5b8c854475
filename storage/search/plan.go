package search

import (
	"bytes"
	"math/bits"
	"slices"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

// condition is patterns of which the terms of a document must satisfy one, or must satisfy none.
type condition struct {
	patterns []pattern // in order of their buckets
	not      bool
	rank     int // higher if fewer messages satisfy it, as a rule

	// A word with its other forms has many patterns, and a tail many terms.
	starts []pattern
	whole  [16]uint64 // has the bit of each pattern that is not in starts
}

// These bound the work in one segment. Match still checks everything.
const (
	maxConditions = 12
	maxExclusions = 8
)

// Ranks are guesses, because the counts of the index include other rooms. That of a word is its length.
const (
	rankSymbol = 4 // with a follower
	rankPhrase = termSize
	rankFilter = 3 * termSize
)

// plan sets what a message that matches has in the index. The rarest comes first, so the others have
// little left to do; exclusions come last.
func (q *Query) plan() {
	var must, mustNot []condition
	addFilter := func(list *[]condition, wanted bool, terms ...term) {
		if wanted && len(terms) > 0 {
			c := condition{rank: rankFilter}
			for _, t := range terms {
				c.patterns = append(c.patterns, exactly(t))
			}
			*list = append(*list, c)
		}
	}
	addFilter(&must, q.file, fileTerm)
	addFilter(&must, q.link, linkTerm)
	addFilter(&must, true, authorTerms(q.from)...)
	addFilter(&mustNot, q.noFile, fileTerm)
	addFilter(&mustNot, q.noLink, linkTerm)
	addFilter(&mustNot, true, authorTerms(q.notFrom)...)
	for i := range q.clauses {
		if c := &q.clauses[i]; !c.not {
			must = append(must, c.conditions()...)
		} else if patterns := c.proofs(); len(patterns) > 0 {
			mustNot = append(mustNot, condition{patterns: patterns})
		}
	}
	slices.SortStableFunc(must, func(a, b condition) int { return b.rank - a.rank })
	must = slices.CompactFunc(must, func(a, b condition) bool { return slices.Equal(a.patterns, b.patterns) })
	must = must[:min(len(must), maxConditions)]
	q.conditions = append(must, mustNot[:min(len(mustNot), maxExclusions)]...)
	for i := range q.conditions {
		q.conditions[i].not = i >= len(must)
		q.conditions[i].prepare()
	}
}

func authorTerms(users []engine.ID) (terms []term) {
	for _, id := range users {
		terms = append(terms, authorTerm(id))
	}
	return terms
}

// conditions returns what a text with one of the clause's phrases has in the index: the rarest
// condition of one of the phrases, the second rarest of one, and so on.
func (c *clause) conditions() (all []condition) {
	each := make([][]condition, len(c.phrases))
	most := 0
	for i := range c.phrases {
		each[i] = c.phrases[i].conditions()
		slices.SortStableFunc(each[i], func(a, b condition) int { return b.rank - a.rank })
		most = max(most, len(each[i]))
	}
	for k := range min(most, maxConditions) {
		joined := condition{rank: rankFilter}
		for _, list := range each {
			part := &list[min(k, len(list)-1)]
			joined.patterns, joined.rank = append(joined.patterns, part.patterns...), min(joined.rank, part.rank)
		}
		all = append(all, joined)
	}
	return all
}

// conditions returns what a text with the phrase has in the index; at least one.
func (p *phrase) conditions() []condition {
	all := symbolConditions(nil, p.symbols, nil)
	for _, s := range p.after {
		all = symbolConditions(all, s, nil)
	}
	for i := range p.words {
		w := &p.words[i]
		for _, s := range w.before {
			all = symbolConditions(all, s, nil)
		}
		all = symbolConditions(symbolConditions(all, w.lead, w.text), w.trail, nil)
		if c, ok := p.wordCondition(i); ok {
			all = append(all, c)
		}
	}
	return all
}

func (p *phrase) wordCondition(i int) (c condition, ok bool) {
	w := &p.words[i]
	text, start := w.text, w.start || w.char
	var next *element
	if i+1 < len(p.words) {
		next = &p.words[i+1]
	}
	if next != nil && next.joined {
		text, start = slices.Concat(text, next.text), next.start
	} else if w.joined {
		return c, false // the pair before it has it
	}
	t, n := makeTerm(text)
	first := exactly(t)
	c.rank = 8 - bits.TrailingZeros64(t.high)/8
	if start {
		first = beginningWith(t, n)
	} else if next != nil && !w.char && !next.char && !next.start {
		first.next, c.rank = wordFollower(next.text), c.rank+rankPhrase
	}
	c.patterns = []pattern{first}
	for form := range w.also {
		t, _ := makeTerm([]byte(form))
		c.patterns = append(c.patterns, exactly(t))
	}
	return c, true
}

// symbolConditions appends a condition for each of some symbols, which a word may follow.
func symbolConditions(dst []condition, symbols, word []byte) []condition {
	for len(symbols) > 0 {
		r, n := utf8.DecodeRune(symbols)
		if symbols = symbols[n:]; r == ' ' {
			continue
		}
		c, rest := condition{patterns: []pattern{exactly(symbolTerm(r))}}, symbols
		if len(rest) == 0 {
			rest = word
		}
		if f := symbolFollower(rest); f != noFollower {
			c.patterns[0].next, c.rank = f, rankSymbol
		}
		dst = append(dst, c)
	}
	return dst
}

// proofs returns patterns that only texts with the clause satisfy, so that the index can leave these
// out. There are such patterns for single words that a term holds whole.
func (c *clause) proofs() (patterns []pattern) {
	add := func(text []byte, start bool) {
		t, n := makeTerm(text)
		switch {
		case n >= termSize || bytes.ContainsFunc(text, sharesByte):
		case start:
			patterns = append(patterns, beginningWith(t, n))
		default:
			patterns = append(patterns, exactly(t))
		}
	}
	for _, p := range c.phrases {
		if len(p.words) != 1 {
			continue
		}
		if w := &p.words[0]; len(w.lead)+len(w.trail)+len(w.before)+len(p.after) == 0 {
			add(w.text, w.start)
			for form := range w.also {
				add([]byte(form), false)
			}
		}
	}
	return patterns
}

// prepare orders the patterns, and builds the filter.
func (c *condition) prepare() {
	slices.SortFunc(c.patterns, func(a, b pattern) int {
		if d := a.bucket() - b.bucket(); d != 0 {
			return d
		}
		if d := b.last().bucket() - a.last().bucket(); d != 0 {
			return d
		}
		return a.compare(b.term)
	})
	c.patterns = slices.Compact(c.patterns)
	for _, p := range c.patterns {
		if p.size > 0 {
			c.starts = append(c.starts, p)
		} else {
			bit := wholeBit(p.high)
			c.whole[bit/64] |= 1 << (bit % 64)
		}
	}
}

func wholeBit(high uint64) uint64 { return high * mixer >> 54 }

// has reports whether one of a document's terms satisfies one of the patterns.
func (c *condition) has(high []uint64, low []uint32, followers []byte) bool {
	for i := range high {
		patterns := c.starts
		if bit := wholeBit(high[i]); c.whole[bit/64]>>(bit%64)&1 != 0 {
			patterns = c.patterns
		}
		for k := range patterns {
			if p := &patterns[k]; p.matches(high[i], low[i]) && p.allows(followers[i]) {
				return true
			}
		}
	}
	return false
}

// marks returns those that every document has that satisfies the condition.
func (c *condition) marks() (all marks) {
	if c.not {
		return all
	}
	all = marks{^uint64(0), ^uint64(0)}
	for i := range c.patterns {
		var m marks
		m.require(&c.patterns[i])
		all = marks{all.starts & m.starts, all.terms & m.terms}
	}
	return all
}
