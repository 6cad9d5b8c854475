package search

import (
	"bytes"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

// Query is a compiled engine.SearchQuery. It belongs to one goroutine.
type Query struct {
	// Cost is the work of Match so far: bytes of text, and comparisons of words.
	Cost int

	clauses  []clause
	from     engine.ID
	link     bool
	file     bool
	patterns []pattern // that a message's terms must satisfy
	text     Text
	spans    []span
}

// clause is a word or a phrase.
type clause struct {
	words []element
	not   bool
}

// element is a word of a clause.
type element struct {
	text         []byte
	char, joined bool
	start        bool // matches words that begin with the text
}

// maxPatterns bounds the work in one segment. Match still checks all words.
const maxPatterns = 12

// Compile prepares a query. It returns nil if the query names nothing that messages have: no word,
// author, link or file. Then all messages would have to be read.
func Compile(s *engine.SearchQuery) *Query {
	q := &Query{from: s.From, link: s.Link, file: s.File}
	for _, w := range s.Words {
		if c := q.compile(w); len(c.words) > 0 {
			q.clauses = append(q.clauses, c)
			if !c.not {
				q.patterns = c.patterns(q.patterns)
			}
		}
	}
	if !q.from.IsZero() {
		q.patterns = append(q.patterns, exactly(authorTerm(q.from)))
	}
	if q.link {
		q.patterns = append(q.patterns, exactly(linkTerm))
	}
	if q.file && !q.link && !q.hasWords() { // an edit is indexed without the files of its post
		q.patterns = append(q.patterns, exactly(fileTerm))
	}
	if len(q.patterns) == 0 {
		return nil
	}
	// The rarest comes first: the others then have little left to do.
	slices.SortStableFunc(q.patterns, func(a, b pattern) int { return b.rank() - a.rank() })
	q.patterns = slices.Compact(q.patterns)
	q.patterns = q.patterns[:min(len(q.patterns), maxPatterns)]
	return q
}

func (q *Query) hasWords() bool {
	return slices.ContainsFunc(q.clauses, func(c clause) bool { return !c.not })
}

// rank is higher for patterns that fewer messages satisfy, as a rule. It is a guess, because the
// counts of the index include other rooms.
func (p *pattern) rank() int {
	length := 8 - bits.TrailingZeros64(p.high)/8
	if p.next != anyFollower {
		return termSize + length
	}
	return length
}

func (q *Query) compile(s engine.SearchWords) clause {
	q.text.Set(s.Text)
	c := clause{not: s.Not}
	for i := range q.text.words {
		w := &q.text.words[i]
		if i > 0 && q.text.words[i-1].at == w.at {
			continue // a part of the word before it
		}
		c.words = append(c.words, element{text: bytes.Clone(q.text.textOf(w)), char: w.char, joined: w.joined})
	}
	if n := len(c.words); n > 0 {
		c.words[n-1].start = !s.Exact
	}
	return c
}

// patterns appends what a text with the clause has in the index.
func (c *clause) patterns(dst []pattern) []pattern {
	for i, w := range c.words {
		text, start := w.text, w.start || w.char
		if i+1 < len(c.words) && c.words[i+1].joined {
			text, start = slices.Concat(text, c.words[i+1].text), c.words[i+1].start
		} else if w.joined {
			continue // the pair before it has it
		}
		t, n := makeTerm(text)
		p := exactly(t)
		if start {
			p = beginningWith(t, n)
		} else if i+1 < len(c.words) && !w.char && !c.words[i+1].char && !c.words[i+1].start {
			next, _ := makeTerm(c.words[i+1].text)
			p.next = next.follower()
		}
		dst = append(dst, p)
	}
	return dst
}

// span is a part of a text, in bytes.
type span struct{ start, end int }

// Match reports whether a message is a result, and returns which parts of its body match, as
// SearchResult.Marks has them.
func (q *Query) Match(m *engine.Message) (marks [][2]int, ok bool) {
	if m.Deleted || !q.from.IsZero() && m.User != q.from || q.file && len(m.Files) == 0 || q.link && !hasLink(m.Body) {
		return nil, false
	}
	q.text.Set(m.Body)
	q.Cost += len(m.Body)
	spans := q.spans[:0]
	for i := range q.clauses {
		c := &q.clauses[i]
		q.Cost += len(c.words) * len(q.text.words)
		before := len(spans)
		spans = c.find(&q.text, spans)
		if found := len(spans) > before; found == c.not {
			return nil, false
		}
	}
	q.spans = spans
	return inUTF16(m.Body, join(spans)), true
}

func hasLink(s string) bool {
	for {
		i := strings.Index(s, "://")
		if i < 0 {
			return false
		}
		if before := s[max(0, i-5):i]; hasSuffixFold(before, "http") || hasSuffixFold(before, "https") {
			return true
		}
		s = s[i+3:]
	}
}

func hasSuffixFold(s, suffix string) bool {
	return len(s) >= len(suffix) && strings.EqualFold(s[len(s)-len(suffix):], suffix)
}

// find appends every place of the clause.
func (c *clause) find(t *Text, spans []span) []span {
	for i := range t.words {
		if end, ok := c.matchAt(t, i); ok {
			spans = append(spans, span{t.words[i].start, end})
		}
	}
	return spans
}

// matchAt reports whether the clause begins with a word, and where it ends.
func (c *clause) matchAt(t *Text, i int) (end int, ok bool) {
	if !c.words[0].matches(t, &t.words[i]) {
		return 0, false
	}
	at := t.words[i].at
	end = t.words[i].end
	for k := 1; k < len(c.words); k++ {
		for i < len(t.words) && t.words[i].at < at+k {
			i++
		}
		for i < len(t.words) && t.words[i].at == at+k && !c.words[k].matches(t, &t.words[i]) {
			i++
		}
		if i == len(t.words) || t.words[i].at != at+k {
			return 0, false
		}
		end = t.words[i].end
	}
	return end, true
}

func (e *element) matches(t *Text, w *word) bool {
	if e.joined && !w.joined {
		return false
	}
	text := t.textOf(w)
	if e.start {
		return bytes.HasPrefix(text, e.text)
	}
	return bytes.Equal(text, e.text)
}

// join sorts spans, and joins those that overlap.
func join(spans []span) []span {
	slices.SortFunc(spans, func(a, b span) int { return a.start - b.start })
	out := spans[:0]
	for _, s := range spans {
		if n := len(out); n > 0 && s.start <= out[n-1].end {
			out[n-1].end = max(out[n-1].end, s.end)
			continue
		}
		out = append(out, s)
	}
	return out
}

// inUTF16 converts bytes to UTF-16 code units, in which JavaScript counts.
func inUTF16(s string, spans []span) [][2]int {
	out := make([][2]int, len(spans))
	units, at := 0, 0
	to := func(end int) int {
		for at < end {
			r, size := utf8.DecodeRuneInString(s[at:])
			at += size
			units++
			if r > 0xFFFF {
				units++
			}
		}
		return units
	}
	for i, p := range spans {
		out[i] = [2]int{to(p.start), to(p.end)}
	}
	return out
}
