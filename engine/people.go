package engine

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/fold"
)

// People are found by the beginning of any word of their names: "love" finds Ada Lövelace. Letter
// case and accents do not matter. In scripts that write words without spaces, every character can
// begin one. Three letters or more are also found within a word, as "lace" is. These people come last,
// and take a scan of all names in memory.
//
// The index is in memory, because an index on disk would miss accounts that an earlier version
// made on the same data. The first search builds it by one scan over all accounts. Later ones add
// the accounts that have changed since. It takes about 130 bytes for each account.

const (
	maxSearch     = 100  // characters of a search
	maxCandidates = 2000 // accounts of which one search looks at all words
	maxUnindexed  = 50_000
	minInfix      = 3 // characters that are found within a word
)

// Names is an optional interface of Store. Without it nobody can be searched for.
type Names interface {
	// EachName calls fn for every account that is not deleted, in order of ID.
	EachName(fn func(id ID, username, displayName string)) error
}

// people is the index of names. Searches take index, also while they read accounts. The committer
// takes only mu, and never waits for a search.
type people struct {
	index sync.Mutex
	built bool
	slots map[ID]uint32   // into users
	users []indexedPerson // in order of their last change
	words []nameWord      // in order of their text
	dead  int             // users that have changed since, or were deleted

	mu       sync.Mutex
	watching bool // changes are noted, because there is an index
	changed  []ID // since the index was updated
}

type indexedPerson struct {
	id   ID     // zero: dead
	text string // all words, each after a space
}

// nameWord is the place of a word in the text of a user.
type nameWord struct{ user, at uint32 }

func (p *people) textOf(w nameWord) string { return p.users[w.user].text[w.at:] }

func (p *people) compare(a, b nameWord) int { return strings.Compare(p.textOf(a), p.textOf(b)) }

// searchable returns the words of names as they are compared, each after a space.
func searchable(names ...string) string {
	var b strings.Builder
	for _, name := range names {
		for _, w := range wordsOf(name) {
			if !strings.Contains(b.String()+" ", " "+w+" ") {
				b.WriteByte(' ')
				b.WriteString(w)
			}
		}
	}
	return b.String()
}

// wordsOf returns the words of a name as they are compared. A vowel sign of an Indic script is a
// mark, and part of its word.
func wordsOf(name string) []string {
	return strings.FieldsFunc(plain(name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !unicode.IsMark(r) })
}

// starts calls fn for each place in a user's text where a word may begin.
func starts(text string, fn func(at int)) {
	word := false
	for i, r := range text {
		switch {
		case r == ' ':
			word = false
			continue
		case !word || fold.Unspaced(r) && !unicode.IsMark(r):
			fn(i)
		}
		word = true
	}
}

// notePeople notes an account that an event has changed.
func (e *Engine) notePeople(c committed) {
	switch c.Kind {
	case KindUserCreated, KindUserUpdated, KindAccountSet:
		e.people.change(c.User)
	}
}

func (p *people) change(user ID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.watching {
		p.changed = append(p.changed, user)
	}
	if len(p.changed) > maxUnindexed {
		p.watching, p.changed = false, nil
	}
}

// forget has the next search build the index again.
func (p *people) forget() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.watching, p.changed = false, nil
}

// news returns the accounts that have changed since the last call. If they are not known, ok is
// false. From then on changes are noted.
func (p *people) news() (changed []ID, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	changed, ok = p.changed, p.watching
	p.changed, p.watching = nil, true
	return changed, ok
}

// updateLocked brings the index up to date.
func (p *people) updateLocked(s Store) (err error) {
	names, ok := s.(Names)
	if !ok {
		return nil
	}
	changed, ok := p.news()
	if !ok || !p.built || p.dead > len(p.users)/2+maxCandidates {
		p.slots, p.users, p.words, p.dead = map[ID]uint32{}, nil, nil, 0
		err = p.buildLocked(names)
	} else {
		err = p.addChangedLocked(s, changed)
	}
	if p.built = err == nil; err != nil {
		p.forget()
	}
	return err
}

func (p *people) buildLocked(names Names) error {
	var added []nameWord
	err := names.EachName(func(id ID, username, display string) { added = p.addLocked(added, id, searchable(display, username)) })
	p.mergeLocked(added)
	return err
}

func (p *people) addChangedLocked(s Store, changed []ID) error {
	var added []nameWord
	for _, id := range changed {
		u, err1 := s.User(id)
		st, err2 := s.Standing(id)
		if err := firstError(err1, err2); err != nil && !errors.Is(err, ErrNotFound) {
			return err
		}
		text := ""
		if !st.Deleted {
			text = searchable(u.DisplayName, u.Username)
		}
		added = p.addLocked(added, id, text)
	}
	p.mergeLocked(added)
	return nil
}

// addLocked adds a user in place of what was known of them, and appends their words to a list.
func (p *people) addLocked(words []nameWord, id ID, text string) []nameWord {
	if old, ok := p.slots[id]; ok {
		if p.users[old].text == text {
			return words
		}
		p.users[old].id = ID{}
		p.dead++
	}
	slot := uint32(len(p.users))
	p.slots[id], p.users = slot, append(p.users, indexedPerson{id, text})
	starts(text, func(at int) { words = append(words, nameWord{slot, uint32(at)}) })
	return words
}

// mergeLocked adds words to the sorted ones.
func (p *people) mergeLocked(added []nameWord) {
	if len(added) == 0 {
		return
	}
	slices.SortFunc(added, p.compare)
	old := p.words
	p.words = make([]nameWord, 0, len(old)+len(added))
	for _, w := range added {
		n, _ := slices.BinarySearchFunc(old, w, p.compare)
		p.words, old = append(append(p.words, old[:n]...), w), old[n:]
	}
	p.words = append(p.words, old...)
}

// find returns the users whose names have all of some words. The rarest word is looked up in the index.
func (p *people) find(s Store, words []string, limit int) (ids []ID, err error) {
	p.index.Lock()
	defer p.index.Unlock()
	if err := p.updateLocked(s); err != nil || len(words) == 0 {
		return nil, err
	}
	best := p.rangeLocked(words[0])
	for _, w := range words[1:] {
		if r := p.rangeLocked(w); len(r) < len(best) {
			best = r
		}
	}
	seen := map[uint32]bool{}
	for _, w := range best[:min(len(best), maxCandidates)] {
		u := p.users[w.user]
		if u.id.IsZero() || seen[w.user] || !hasWords(u.text, words) {
			continue
		}
		seen[w.user] = true
		if ids = append(ids, u.id); len(ids) == limit {
			return ids, nil
		}
	}
	longest := slices.MaxFunc(words, func(a, b string) int { return utf8.RuneCountInString(a) - utf8.RuneCountInString(b) })
	if utf8.RuneCountInString(longest) < minInfix {
		return ids, nil
	}
	for slot, u := range p.users {
		if strings.Contains(u.text, longest) && !u.id.IsZero() && !seen[uint32(slot)] && hasWords(u.text, words) {
			if ids = append(ids, u.id); len(ids) == limit {
				break
			}
		}
	}
	return ids, nil
}

// rangeLocked returns the words that begin with a text.
func (p *people) rangeLocked(text string) []nameWord {
	from, _ := slices.BinarySearchFunc(p.words, text, func(w nameWord, t string) int { return strings.Compare(p.textOf(w), t) })
	n, _ := slices.BinarySearchFunc(p.words[from:], text, func(w nameWord, t string) int {
		if strings.HasPrefix(p.textOf(w), t) {
			return -1
		}
		return 1
	})
	return p.words[from : from+n]
}

func hasWords(text string, words []string) bool {
	for _, w := range words {
		found := strings.Contains(text, w)
		if found && utf8.RuneCountInString(w) < minInfix {
			found = false
			starts(text, func(at int) { found = found || strings.HasPrefix(text[at:], w) })
		}
		if !found {
			return false
		}
	}
	return true
}

// MembersNamed is FindPeople among the members of a room.
func (e *Engine) MembersNamed(who *Identity, room ID, text string, limit int) ([]User, error) {
	if _, _, err := e.enter(who, room, actRead); err != nil {
		return nil, err
	}
	ids, err := e.idsNamed(text, maxCandidates)
	if err != nil {
		return nil, err
	}
	members := ids[:0]
	for _, id := range ids {
		role, err := e.store.Role(room, id)
		if err != nil {
			return nil, err
		}
		if role != RoleNone && len(members) < limit {
			members = append(members, id)
		}
	}
	return e.usersOf(members, true)
}

// FindPeople returns users who can be written to, and whose names have the words of the text, or
// words that begin with them. The user who has the text as username is the first.
func (e *Engine) FindPeople(text string, limit int) ([]User, error) {
	ids, err := e.idsNamed(text, limit)
	if err != nil {
		return nil, err
	}
	return e.usersOf(ids, true)
}

func (e *Engine) idsNamed(text string, limit int) ([]ID, error) {
	if err := checkText("search", text, 0, maxSearch); err != nil {
		return nil, err
	}
	ids, err := e.people.find(e.store, wordsOf(text), limit)
	if err != nil {
		return nil, err
	}
	exact, err := e.store.UserNamed(NormalName(strings.TrimPrefix(text, "@")))
	if err == nil {
		ids = slices.Insert(slices.DeleteFunc(ids, func(id ID) bool { return id == exact }), 0, exact)
	} else if !errors.Is(err, ErrNotFound) {
		return nil, err
	}
	return ids[:min(len(ids), limit)], nil
}

// UsersOf returns the accounts of some IDs, without those that do not exist.
func (e *Engine) UsersOf(ids []ID) ([]User, error) { return e.usersOf(ids, false) }

func (e *Engine) usersOf(ids []ID, active bool) ([]User, error) {
	return each(ids, func(id ID) (User, error) {
		if active {
			st, err := e.store.Standing(id)
			if err == nil && (st.Disabled || st.Deleted) {
				err = ErrNotFound
			}
			if err != nil {
				return User{}, err
			}
		}
		return e.store.User(id)
	})
}

// AccountsNamed finds accounts by name, as FindPeople does, and disabled ones too.
func (e *Engine) AccountsNamed(who *Identity, text string, limit int) ([]Account, error) {
	if err := e.administers(who); err != nil {
		return nil, err
	}
	ids, err := e.idsNamed(text, limit)
	if err != nil {
		return nil, err
	}
	return each(ids, e.account)
}
