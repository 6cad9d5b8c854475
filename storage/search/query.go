package search

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
)

// Query is a compiled engine.SearchQuery. It belongs to one goroutine.
type Query struct {
	// Cost is the work of Match so far: bytes of text, and comparisons of words.
	Cost int

	clauses       []clause
	from, notFrom []engine.ID
	link, noLink  bool
	file, noFile  bool
	conditions    []condition // that a message's terms must satisfy

	text  Text
	spans []span
	found []bool // of each clause
}

// clause is phrases of which a message must have one, or must have none.
type clause struct {
	phrases []phrase
	not     bool
}

// phrase is words that follow each other, or symbols without a word.
type phrase struct {
	words   []element
	after   [][]byte // symbols that stand alone after the last word
	symbols []byte   // if there are no words
}

// element is a word of a phrase.
type element struct {
	text         []byte
	char, joined bool
	start        bool            // matches words that begin with the text
	also         map[string]bool // other words that it matches
	lead, trail  []byte          // symbols directly before and after it
	before       [][]byte        // symbols that stand alone before it
}

// maxInflected is how many words a search may have for other forms of them to be found. A longer one
// has been pasted, as a rule.
const maxInflected = 8

// Compile prepares a query. It returns nil if the query names nothing that messages have: no word,
// author, link or file, unless it asks for all messages.
func Compile(s *engine.SearchQuery) *Query {
	q := &Query{from: s.FromAny, notFrom: s.NotFrom, link: s.Link, noLink: s.NoLink, file: s.File, noFile: s.NoFile}
	if !s.From.IsZero() {
		q.from = append(slices.Clip(q.from), s.From)
	}
	for _, w := range s.Words {
		phrases := q.compile(w, !w.Exact && len(s.Words) <= maxInflected, s.Language)
		if n := len(q.clauses); w.Or && !w.Not && n > 0 && !q.clauses[n-1].not {
			q.clauses[n-1].phrases = append(q.clauses[n-1].phrases, phrases...)
		} else if len(phrases) > 0 {
			q.clauses = append(q.clauses, clause{phrases: phrases, not: w.Not})
		}
	}
	if slices.ContainsFunc(q.clauses, func(c clause) bool { return !c.not && !c.isPunctuation() }) {
		q.clauses = slices.DeleteFunc(q.clauses, clause.isPunctuation)
	}
	if q.plan(); !s.All && (len(q.conditions) == 0 || q.conditions[0].not) {
		return nil
	}
	q.found = make([]bool, len(q.clauses))
	return q
}

// isPunctuation reports whether a clause is only a dash, or the question mark of "pourquoi ?".
func (c clause) isPunctuation() bool {
	return !c.not && len(c.phrases) == 1 && isPunctuation(c.phrases[0].symbols)
}

func isPunctuation(symbols []byte) bool {
	r, n := utf8.DecodeRune(symbols)
	return n > 0 && n == len(symbols) && (r == '-' || opens(r) || closes(r))
}

// compile returns the phrase of some words and, if loose, other ways to write them.
func (q *Query) compile(s engine.SearchWords, loose bool, language string) []phrase {
	t := &q.text
	t.Set(s.Text)
	n := len(t.words)
	if n == 0 {
		if len(t.symbols) == 0 {
			return nil
		}
		return []phrase{{symbols: bytes.Clone(bytes.TrimSpace(t.folded))}}
	}
	p := phrase{words: make([]element, n)}
	for i, w := range t.words {
		p.words[i] = element{text: bytes.Clone(t.textOf(i)), char: w.char, joined: w.joined}
	}
	for i := range n + 1 {
		p.setGap(i, bytes.Clone(t.gap(i)))
	}
	first, last := &p.words[0], &p.words[n-1]
	if !s.Exact && string(last.trail) == "*" { // as other search engines need it: deploy*, +deploy
		last.trail = nil
	}
	if !s.Exact && string(first.lead) == "+" && first.text[0] > '9' {
		first.lead = nil
	}
	if !s.Exact && string(first.lead) == "*." { // *.pdf
		first.lead = first.lead[1:]
	}
	last.start = !s.Exact && len(last.trail) == 0
	if !loose || len(first.lead) > 0 || len(last.trail) > 0 {
		return []phrase{p}
	}
	phrases := []phrase{p}
	for _, f := range t.forms {
		if f.edge == t.words[0].from && f.last == n-1 { // mueller for Müller, dont for don't
			phrases = append(phrases, phrase{words: []element{{text: bytes.Clone(t.spelled[f.from:f.to]), start: n == 1}}})
		}
	}
	if n == 1 && !first.char {
		first.also = q.inflect(s.Text[t.words[0].start:t.words[0].end], first.text, language)
	}
	return phrases
}

// inflect returns the other forms of a word that do not begin with it.
func (q *Query) inflect(typed string, folded []byte, language string) (also map[string]bool) {
	for _, form := range inflections(typed, string(folded), language) {
		if q.text.Set(form); len(q.text.words) == 1 && !bytes.HasPrefix(q.text.textOf(0), folded) {
			if also == nil {
				also = map[string]bool{}
			}
			also[string(q.text.textOf(0))] = true
		}
	}
	return also
}

// setGap notes which of the symbols before a word, or after the last one, a text must have too: all
// but the punctuation of a sentence, and the hyphen or apostrophe between two words.
func (p *phrase) setGap(i int, gap []byte) {
	inner := i > 0 && i < len(p.words)
	if inner && isJoiner(gap) {
		return
	}
	fields := bytes.Split(gap, []byte(" "))
	if inner && len(fields) == 1 {
		if p.words[i-1].char || p.words[i].char { // no space follows punctuation in these scripts
			gap = bytes.TrimFunc(gap, func(r rune) bool { return opens(r) || closes(r) })
			if len(gap) > 0 {
				p.words[i].before = [][]byte{gap}
			}
			return
		}
		p.words[i-1].trail, p.words[i].lead = gap, gap
		return
	}
	if i > 0 {
		if trail := bytes.TrimRightFunc(fields[0], closes); !isJoiner(trail) {
			p.words[i-1].trail = trail
		}
		fields = fields[1:]
	}
	alone := &p.after
	if i < len(p.words) {
		p.words[i].lead = bytes.TrimLeftFunc(fields[len(fields)-1], opens)
		fields, alone = fields[:len(fields)-1], &p.words[i].before
	}
	*alone = slices.DeleteFunc(fields, func(f []byte) bool { return len(f) == 0 || isPunctuation(f) })
}
