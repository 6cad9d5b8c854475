package search

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/text/fold"
	"github.com/klatch-chat/klatch/internal/text/nameindex"
)

// SearchRequest is a search as people write it.
type SearchRequest struct {
	// Text is words, which messages have in any order, "phrases", -words that they do not have,
	// alternatives with OR, and filters such as from:NAME, in:ROOM, during:DAY and has:file.
	// docs/use/user-guide.md#search has the rules.
	Text     string
	Cursor   engine.ID      // SearchPage.Next; zero: from the newest message
	Limit    int            // 1 to MaxPage
	TimeZone string         // in which days begin, such as Europe/Berlin
	Zone     *time.Location // the same, if TimeZone is empty or unknown; nil: UTC
	Language string         // a tag such as de: other forms of its words are found, besides English ones
}

const (
	maxSearchText    = 2000 // characters
	maxSearchWords   = 200
	maxSearchFilters = 20
	maxSameName      = 200 // users among whom from: looks for a display name
)

func searchError(code, format string, args ...any) *engine.Error {
	return engine.InvalidField("q", code, fmt.Sprintf(format, args...))
}

// parseSearch returns the parts of a search, without those in which nothing can be seen.
func parseSearch(text string) ([]searchPart, error) {
	if err := engine.CheckText("q", strings.NewReplacer("\n", " ", "\r", " ", "\t", " ").Replace(text), 0, maxSearchText); err != nil {
		return nil, err
	}
	parts := slices.DeleteFunc(splitSearch(text), func(p searchPart) bool {
		return p.key == "" && !strings.ContainsFunc(fold.String(p.text), func(r rune) bool { return !unicode.In(r, unicode.White_Space, unicode.M, unicode.Cf) })
	})
	filters, narrowed := 0, false
	for i, p := range parts {
		if p.key != "" {
			filters++
		}
		narrowed = narrowed || p.key == "" && (!p.not || p.quoted) || p.key != "" && p.text != "*"
		if p.or && i > 0 && (p.not || parts[i-1].not || p.key != parts[i-1].key || p.key != "" && p.key != "from" && p.key != "in") {
			return nil, searchError("malformed", "OR goes between two words or phrases, two from: or two in:; to find the word, write it in quotes")
		}
	}
	switch {
	case len(parts) == 0:
		return nil, searchError("required", "write a word to search for, or a filter such as from: or has:")
	case filters > maxSearchFilters || len(parts)-filters > maxSearchWords:
		return nil, searchError("too_long", "a search has at most %d words and %d filters; a phrase in quotes counts as one word", maxSearchWords, maxSearchFilters)
	}
	for i, p := range parts {
		if !narrowed && p.not && p.key == "" { // nobody looks for all messages without -rf
			parts[i] = p.asText()
		}
	}
	return parts, nil
}

// searchPlan makes a query of the parts of a search.
type searchPlan struct {
	e   *engine.Engine
	who *engine.Identity
	q   engine.SearchQuery

	zone    *time.Location
	public  bool        // in:*
	leftOut []engine.ID // rooms
}

// searchQuery looks up what a search names, and checks the caller's right to it.
func searchQuery(e *engine.Engine, who *engine.Identity, r *SearchRequest, parts []searchPart) (_ *engine.SearchQuery, err error) {
	s := &searchPlan{e: e, who: who, q: engine.SearchQuery{Before: r.Cursor, Limit: r.Limit, Language: r.Language}}
	if s.zone, err = r.zone(); err != nil {
		return nil, err
	}
	if err := engine.ChargeWords(e, who, countWords(parts)); err != nil {
		return nil, err
	}
	for _, p := range parts {
		if err := s.add(p); err != nil {
			return nil, err
		}
	}
	s.q.All = !slices.ContainsFunc(s.q.Words, func(w engine.SearchWords) bool { return !w.Not })
	if len(s.q.FromAny) == 1 {
		s.q.From, s.q.FromAny = s.q.FromAny[0], nil
	}
	return &s.q, s.setRooms()
}

// countWords counts the words of phrases and names too. A filter counts at least as one.
func countWords(parts []searchPart) (n int) {
	for _, p := range parts {
		n += max(1, len(nameindex.WordsOf(p.text)))
	}
	return n
}

func (s *searchPlan) add(p searchPart) error {
	switch p.key {
	case "":
		s.q.Words = append(s.q.Words, engine.SearchWords{Text: p.text, Exact: p.quoted, Not: p.not, Or: p.or})
		return nil
	case "has":
		return s.addContent(p)
	case "from":
		id, err := s.user(p.text)
		if p.not {
			s.q.NotFrom = append(s.q.NotFrom, id)
		} else {
			s.q.FromAny = append(s.q.FromAny, id)
		}
		return err
	case "in":
		return s.addRoom(p)
	}
	if p.not {
		return searchError("malformed", "days cannot be left out with -%s:; use before: or after:", p.key)
	}
	return searchPeriod(&s.q, p, s.e.Now(), s.zone)
}

func (s *searchPlan) addContent(p searchPart) error {
	switch engine.NormalName(p.text) {
	case "link", "links":
		s.q.Link, s.q.NoLink = s.q.Link || !p.not, s.q.NoLink || p.not
	case "file", "files", "attachment":
		s.q.File, s.q.NoFile = s.q.File || !p.not, s.q.NoFile || p.not
	default:
		return searchError("unknown", "has: finds link or file")
	}
	return nil
}

// user finds a user whom the caller may know: by ID, username or display name.
func (s *searchPlan) user(text string) (engine.ID, error) {
	ref := strings.TrimPrefix(strings.TrimSpace(text), "@")
	if engine.NormalName(ref) == "me" && !s.who.Operator {
		return s.who.User, nil
	}
	u, err := s.e.ShownUser(s.who, ref)
	if !errors.Is(err, engine.ErrNotFound) {
		return u.ID, err
	}
	users, err := s.namesakes(ref)
	switch {
	case err != nil:
		return engine.ID{}, err
	case len(users) == 0:
		return engine.ID{}, searchError("unknown", "there is no user %s", text)
	case len(users) > 1:
		return engine.ID{}, searchError("ambiguous", "several people are called %s: write a username, such as @%s or @%s", ref, users[0].Username, users[1].Username)
	}
	return users[0].ID, nil
}

// namesakes returns the users who have a display name, of those whom the caller may know.
func (s *searchPlan) namesakes(name string) (users []engine.User, err error) {
	if engine.CheckText("q", name, 1, engine.MaxSearch) != nil {
		return nil, nil
	}
	if s.e.Restricted(s.who) {
		users, err = people.FindPeopleOf(s.e, s.who, name, maxSameName)
	} else {
		var ids []engine.ID
		if ids, err = s.e.IDsNamed(name, maxSameName); err == nil {
			users, err = s.e.UsersOf(ids)
		}
	}
	words := nameindex.WordsOf(name)
	return slices.DeleteFunc(users, func(u engine.User) bool { return !slices.Equal(nameindex.WordsOf(u.DisplayName), words) }), err
}

func (s *searchPlan) addRoom(p searchPart) error {
	if p.text == "*" && !p.not {
		s.public = true
		return nil
	}
	id, err := s.room(strings.TrimSpace(p.text))
	if errors.Is(err, engine.ErrNotFound) {
		return searchError("unknown", "there is no room %s, or you may not see it", p.text)
	}
	if p.not {
		s.leftOut = append(s.leftOut, id)
	} else {
		s.q.Rooms = append(s.q.Rooms, id)
	}
	return err
}

// room finds a room that the caller may read: by ID, name or title, or by the other member of a
// direct room.
func (s *searchPlan) room(text string) (engine.ID, error) {
	if strings.HasPrefix(text, "@") && !s.who.Operator {
		user, err := s.user(text)
		if err != nil {
			return engine.ID{}, err
		}
		pair := []engine.ID{s.who.User, user}
		slices.SortFunc(pair, engine.ID.Compare)
		id, err := searchedRoom(s.e, s.who, rooms.IDOfDirectRoom(pair).String())
		if errors.Is(err, engine.ErrNotFound) {
			return id, searchError("unknown", "you have no direct messages with %s; from:%s finds what they wrote elsewhere", text, text)
		}
		return id, err
	}
	text = strings.TrimPrefix(text, "#")
	id, err := searchedRoom(s.e, s.who, text)
	if errors.Is(err, engine.ErrNotFound) {
		return s.roomTitled(text)
	}
	return id, err
}

// roomTitled finds a title among the caller's rooms, or else among the public ones.
func (s *searchPlan) roomTitled(title string) (engine.ID, error) {
	for _, list := range []func(*engine.Engine, *engine.Identity) ([]engine.ID, error){searchedRooms, readablePublicRooms} {
		ids, err := list(s.e, s.who)
		if err != nil {
			return engine.ID{}, err
		}
		rooms, err := engine.Each(ids, s.e.Store().Room)
		if err != nil {
			return engine.ID{}, err
		}
		wanted := nameindex.Plain(title)
		rooms = slices.DeleteFunc(rooms, func(r engine.Room) bool { return r.Title == "" || nameindex.Plain(r.Title) != wanted })
		if len(rooms) > 1 {
			return engine.ID{}, searchError("ambiguous", "several rooms are called %s: write a name, such as #%s or #%s", title, rooms[0].Name, rooms[1].Name)
		}
		if len(rooms) == 1 {
			return rooms[0].ID, nil
		}
	}
	return engine.ID{}, engine.ErrNotFound
}

func searchedRoom(e *engine.Engine, who *engine.Identity, ref string) (engine.ID, error) {
	if who.Operator {
		id, err := e.FindRoom(ref)
		if err == nil {
			_, err = e.Store().Room(id)
		}
		return id, err
	}
	id, err := e.FindRoomOf(who, ref)
	if err == nil {
		_, err = e.Readable(who, id)
	}
	return id, err
}

// setRooms completes the rooms of the query, and sorts them.
func (s *searchPlan) setRooms() error {
	rooms := s.q.Rooms
	if len(rooms) == 0 || s.public {
		own, err := searchedRooms(s.e, s.who)
		if err != nil {
			return err
		}
		rooms = append(rooms, own...)
	}
	if s.public {
		public, err := readablePublicRooms(s.e, s.who)
		if err != nil {
			return err
		}
		rooms = append(rooms, public...)
	}
	slices.SortFunc(rooms, engine.ID.Compare)
	s.q.Rooms = slices.DeleteFunc(slices.Compact(rooms), func(id engine.ID) bool { return slices.Contains(s.leftOut, id) })
	return nil
}

// readablePublicRooms lists the public rooms that a user may browse and read. The operator needs none.
func readablePublicRooms(e *engine.Engine, who *engine.Identity) (ids []engine.ID, err error) {
	if who.Operator || e.Restricted(who) {
		return nil, nil
	}
	for after := ""; ; {
		rooms, next, err := e.Store().PublicRooms(after, engine.MaxPage)
		if err != nil {
			return nil, err
		}
		for _, r := range rooms {
			if _, err := e.Readable(who, r.ID); err == nil {
				ids = append(ids, r.ID)
			} else if !errors.Is(err, engine.ErrNotFound) && !errors.Is(err, engine.ErrForbidden) {
				return nil, err
			}
		}
		if after = next; next == "" {
			return ids, nil
		}
	}
}
