package search

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

// span is a part of a text, in bytes.
type span struct{ start, end int }

// Match reports whether a message is a result, and returns which parts of its body match, as
// SearchResult.Marks has them.
func (q *Query) Match(m *engine.Message) (marks [][2]int, ok bool) {
	marks, _, ok = q.MatchFiles(m)
	return marks, ok
}

// MatchFiles is Match, and also returns which of the message's files match by name or description.
func (q *Query) MatchFiles(m *engine.Message) (marks [][2]int, files []int, ok bool) {
	if !q.passesFilters(m) {
		return nil, nil, false
	}
	clear(q.found)
	for i := range m.Files {
		for _, text := range []string{m.Files[i].Name, m.Files[i].Description} {
			if !q.look(text, false) {
				return nil, nil, false
			}
			if len(q.spans) > 0 && !slices.Contains(files, i) {
				files = append(files, i)
			}
		}
	}
	if !q.look(m.Body, true) {
		return nil, nil, false
	}
	return inUTF16(m.Body, join(q.spans)), files, true
}

func (q *Query) passesFilters(m *engine.Message) bool {
	switch {
	case m.Deleted, len(q.from) > 0 && !slices.Contains(q.from, m.User), slices.Contains(q.notFrom, m.User):
		return false
	case q.file && len(m.Files) == 0, q.noFile && len(m.Files) > 0:
		return false
	case q.link || q.noLink:
		has := hasLink(m.Body)
		return q.link == has && q.noLink != has
	}
	return true
}

// look puts the places of the clauses in one of a message's texts into q.spans. It reports whether the
// message can still be a result: after its last text, every clause must have been found.
func (q *Query) look(text string, last bool) bool {
	q.spans = q.spans[:0]
	if len(q.clauses) == 0 {
		return true
	}
	q.text.Set(text)
	q.Cost += len(text)
	for i := range q.clauses {
		c, before := &q.clauses[i], len(q.spans)
		for k := range c.phrases {
			q.Cost += max(1, len(c.phrases[k].words)) * (len(q.text.words) + len(q.text.forms) + len(q.text.symbols))
			q.spans = c.phrases[k].find(&q.text, q.spans)
		}
		q.found[i] = q.found[i] || len(q.spans) > before
		if c.not && q.found[i] || !c.not && last && !q.found[i] {
			return false
		}
	}
	return true
}

// maxSpans is how many places are marked in a text. After that a phrase adds only its first.
const maxSpans = 1000

// find appends the places of the phrase.
func (p *phrase) find(t *Text, spans []span) []span {
	most := max(maxSpans, len(spans)+1)
	if len(p.words) == 0 {
		return p.findSymbols(t, spans, most)
	}
	e := &p.words[0]
	for i := 0; i < len(t.words) && len(spans) < most; i++ {
		if w := &t.words[i]; e.equals(t.folded[w.from:w.to]) {
			spans = p.follow(t, &form{first: i, last: i, edge: w.from, start: w.start}, spans)
		}
	}
	for i := 0; i < len(t.forms) && len(spans) < most; i++ {
		if f := &t.forms[i]; e.equals(t.spelled[f.from:f.to]) {
			spans = p.follow(t, f, spans)
		}
	}
	return spans
}

func (p *phrase) findSymbols(t *Text, spans []span, most int) []span {
	for at := 0; len(spans) < most; {
		i := bytes.Index(t.folded[at:], p.symbols)
		if i < 0 {
			break
		}
		at += i + len(p.symbols)
		spans = append(spans, span{t.symbolAt(at - len(p.symbols)).start, t.symbolAt(at - 1).end})
	}
	return spans
}

// symbolAt returns the symbol that has a byte of t.folded.
func (t *Text) symbolAt(at int) *symbol {
	i, _ := slices.BinarySearchFunc(t.symbols, at+1, func(s symbol, to int) int { return s.to - to })
	return &t.symbols[min(i, len(t.symbols)-1)]
}

// follow appends the place of the phrase, if it continues after a match of its first word's text.
func (p *phrase) follow(t *Text, f *form, spans []span) []span {
	if !p.words[0].fits(t, f) {
		return spans
	}
	last := f.last
	for k := 1; k < len(p.words); k++ {
		next, ok := p.words[k].matchAt(t, last+1)
		if hidden := int(t.words[last].hidden); !ok && hidden > 0 {
			next, ok = p.words[k].matchAt(t, last+1+hidden)
		}
		if !ok {
			return spans
		}
		last = next
	}
	if !containsAll(t.gap(last+1), p.after) {
		return spans
	}
	s := span{f.start, t.words[last].end}
	if n := len(p.words[0].lead); n > 0 {
		s.start = t.symbolAt(f.edge - n).start
	}
	if n := len(p.words[len(p.words)-1].trail); n > 0 {
		s.end = t.symbolAt(t.words[last].to + n - 1).end
	}
	return append(spans, s)
}

// matchAt reports whether the element matches a word or one of its forms, and returns the last word
// that it takes.
func (e *element) matchAt(t *Text, i int) (last int, ok bool) {
	if i == len(t.words) {
		return 0, false
	}
	if e.equals(t.textOf(i)) && e.fits(t, &form{first: i, last: i, edge: t.words[i].from}) {
		return i, true
	}
	for _, f := range t.formsOf(i) {
		if e.equals(t.spelled[f.from:f.to]) && e.fits(t, &f) {
			return f.last, true
		}
	}
	return 0, false
}

func (e *element) equals(text []byte) bool {
	if e.start && bytes.HasPrefix(text, e.text) || bytes.Equal(text, e.text) {
		return true
	}
	return e.also != nil && e.also[string(text)]
}

// fits reports whether a form has the element's neighbours.
func (e *element) fits(t *Text, f *form) bool {
	return (!e.joined || t.words[f.first].joined) && bytes.HasSuffix(t.folded[:f.edge], e.lead) &&
		bytes.HasPrefix(t.folded[t.words[f.last].to:], e.trail) && containsAll(t.gap(f.first), e.before)
}

func containsAll(gap []byte, symbols [][]byte) bool {
	for _, s := range symbols {
		i := bytes.Index(gap, s)
		if i < 0 {
			return false
		}
		gap = gap[i+len(s):]
	}
	return true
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
