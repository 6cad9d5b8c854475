package engine

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
)

// SearchRequest is a search as people write it.
type SearchRequest struct {
	// Text is words, which messages have in any order, "phrases", and -words that they do not
	// have; and these filters: from:NAME, in:ROOM, before:DAY, after:DAY, during:DAY, has:link,
	// has:file. A DAY is 2026-01-31, 2026-01, 2026, a month's name, today or yesterday.
	Text   string
	Cursor ID             // SearchPage.Next; zero: from the newest message
	Limit  int            // 1 to MaxPage
	Zone   *time.Location // in which days begin; nil: UTC
}

const (
	maxSearchText  = 500 // characters
	maxSearchWords = 20
)

// searchPart is a word, phrase or filter.
type searchPart struct {
	not    bool
	key    string // of a filter
	text   string
	quoted bool
}

var searchFilters = []string{"from", "in", "before", "after", "during", "has"}

// splitSearch divides a search into its parts. Whatever is no filter is text: an address, or an
// error: with its cause. A phrase may lack its second quotation mark, while it is being typed.
func splitSearch(s string) (parts []searchPart) {
	for {
		s = strings.TrimLeftFunc(s, unicode.IsSpace)
		if s == "" {
			return parts
		}
		p := searchPart{}
		if len(s) > 1 && s[0] == '-' {
			p.not, s = true, s[1:]
		}
		if key, rest, ok := strings.Cut(s, ":"); ok && slices.Contains(searchFilters, strings.ToLower(key)) {
			p.key, s = strings.ToLower(key), rest
		}
		if rest, ok := cutQuote(s); ok {
			p.text, s = splitAt(rest, isQuote)
			p.quoted = s != ""
			s = strings.TrimLeftFunc(s, isQuote)
		} else {
			p.text, s = splitAt(s, unicode.IsSpace)
		}
		parts = append(parts, p)
	}
}

// isQuote reports whether a character is a quotation mark. Phones write curly ones.
func isQuote(r rune) bool { return r == '"' || r == '“' || r == '”' || r == '„' }

func cutQuote(s string) (rest string, ok bool) {
	for i, r := range s {
		if i > 0 {
			return s[i:], ok
		}
		ok = isQuote(r)
	}
	return "", ok
}

func splitAt(s string, end func(rune) bool) (before, rest string) {
	if i := strings.IndexFunc(s, end); i >= 0 {
		return s[:i], s[i:]
	}
	return s, ""
}

func searchError(code, format string, args ...any) *Error {
	return invalidField("q", code, fmt.Sprintf(format, args...))
}

// searchQuery looks up what a search names, and checks the caller's right to it.
func (e *Engine) searchQuery(who *Identity, r *SearchRequest) (*SearchQuery, error) {
	if err := checkText("q", r.Text, 0, maxSearchText); err != nil {
		return nil, err
	}
	q := &SearchQuery{Before: r.Cursor, Limit: r.Limit}
	parts := splitSearch(r.Text)
	if len(parts) > maxSearchWords {
		return nil, searchError("too_long", "a search has at most %d words and filters", maxSearchWords)
	}
	some := false
	for _, p := range parts {
		if p.key == "" {
			q.Words = append(q.Words, SearchWords{Text: p.text, Exact: p.quoted, Not: p.not})
			some = some || !p.not
			continue
		}
		if p.not {
			return nil, searchError("malformed", "only words can be left out with -, not %s:", p.key)
		}
		if err := e.searchFilter(who, r, q, p); err != nil {
			return nil, err
		}
	}
	if !some && q.From.IsZero() && !q.Link && !q.File {
		return nil, searchError("required", "write a word to search for, or from: or has:")
	}
	return q, nil
}

func (e *Engine) searchFilter(who *Identity, r *SearchRequest, q *SearchQuery, p searchPart) (err error) {
	switch p.key {
	case "has":
		switch NormalName(p.text) {
		case "link":
			q.Link = true
		case "file":
			q.File = true
		default:
			return searchError("unknown", "has: finds link or file")
		}
	case "from":
		if !q.From.IsZero() {
			return searchError("malformed", "a message has one author: write from: once")
		}
		q.From, err = e.searchedUser(who, strings.TrimPrefix(p.text, "@"))
		if errors.Is(err, ErrNotFound) {
			return searchError("unknown", "there is no user %s", p.text)
		}
	case "in":
		var id ID
		if id, err = e.searchedRoom(who, strings.TrimPrefix(p.text, "#")); errors.Is(err, ErrNotFound) {
			return searchError("unknown", "there is no room %s, or you may not see it", p.text)
		}
		q.Rooms = append(q.Rooms, id)
	default:
		return searchPeriod(q, p, e.now(), r.Zone)
	}
	return err
}

func (e *Engine) searchedUser(who *Identity, ref string) (ID, error) {
	if NormalName(ref) == "me" && !who.Operator {
		return who.User, nil
	}
	u, err := e.shownUser(who, ref)
	return u.ID, err
}

func (e *Engine) searchedRoom(who *Identity, ref string) (ID, error) {
	if who.Operator {
		id, err := e.FindRoom(ref)
		if err == nil {
			_, err = e.store.Room(id)
		}
		return id, err
	}
	id, err := e.FindRoomOf(who, ref)
	if err == nil {
		_, err = e.Readable(who, id)
	}
	return id, err
}

// searchPeriod narrows a query to a period, or to what is before or after it.
func searchPeriod(q *SearchQuery, p searchPart, now time.Time, zone *time.Location) error {
	if zone == nil {
		zone = time.UTC
	}
	from, to, ok := period(NormalName(p.text), now.In(zone))
	if !ok {
		return searchError("malformed", "%s: needs a day such as 2026-01-31, a month, a year, today or yesterday", p.key)
	}
	if p.key != "after" { // before its end, or its beginning
		end := to
		if p.key == "before" {
			end = from
		}
		if id := MakeID(max(1, StampAt(end)), 0); q.Before.IsZero() || id.Compare(q.Before) < 0 {
			q.Before = id
		}
	}
	if p.key != "before" {
		start := from
		if p.key == "after" {
			start = to
		}
		if id := MakeID(max(1, StampAt(start))-1, ^Origin(0)); id.Compare(q.After) > 0 {
			q.After = id
		}
	}
	return nil
}

// period returns the first moment of a period, and the first one after it.
func period(text string, now time.Time) (from, to time.Time, ok bool) {
	today := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, now.Location())
	switch text {
	case "today":
		return today, today.AddDate(0, 0, 1), true
	case "yesterday":
		return today.AddDate(0, 0, -1), today, true
	}
	for _, unit := range []struct {
		layout              string
		years, months, days int
	}{{"2006-1-2", 0, 0, 1}, {"2006-1", 0, 1, 0}, {"2006", 1, 0, 0}} {
		if t, err := time.ParseInLocation(unit.layout, text, now.Location()); err == nil {
			return t, t.AddDate(unit.years, unit.months, unit.days), true
		}
	}
	for m := time.January; m <= time.December && len(text) >= 3; m++ {
		if strings.HasPrefix(strings.ToLower(m.String()), text) {
			from = time.Date(now.Year(), m, 1, 0, 0, 0, 0, now.Location())
			if from.After(now) { // the last one
				from = from.AddDate(-1, 0, 0)
			}
			return from, from.AddDate(0, 1, 0), true
		}
	}
	return from, to, false
}
