// Package nameindex finds people by their names.
//
// People are found by the beginning of any word of their names: "love" finds Ada Lövelace. Letter
// case and accents do not matter. In scripts that write words without spaces, every character can
// begin one. Three letters or more are also found within a word, as "lace" is. These people come last,
// and take a scan of all names in memory.
//
// The index is in memory, because an index on disk would miss accounts that an earlier version
// made on the same data. The first search builds it by one scan over all accounts. Later ones add
// the accounts that have changed since. It takes about 130 bytes for each account.
package nameindex

import (
	"slices"
	"strings"
	"sync"
	"unicode/utf8"
)

const (
	MaxCandidates = 2000 // accounts of which one search looks at all words
	maxUnindexed  = 50_000
	minInfix      = 3 // characters that are found within a word
)

// Source has the names to index.
type Source[ID comparable] interface {
	// EachName calls fn for every account that is not deleted.
	EachName(fn func(id ID, username, displayName string)) error
	// NamesOf returns the names of an account; none if it is deleted or unknown.
	NamesOf(id ID) (username, displayName string, err error)
}

// Index is the index of names. Searches take index, also while they read accounts. The committer
// takes only mu, and never waits for a search.
type Index[ID comparable] struct {
	index sync.Mutex
	built bool
	slots map[ID]uint32       // into users
	users []indexedPerson[ID] // in order of their last change
	words []nameWord          // in order of their text
	dead  int                 // users that have changed since, or were deleted

	mu       sync.Mutex
	watching bool // changes are noted, because there is an index
	changed  []ID // since the index was updated
}

type indexedPerson[ID comparable] struct {
	id   ID
	dead bool   // a later entry replaces it
	text string // all words, each after a space
}

// nameWord is the place of a word in the text of a user.
type nameWord struct{ user, at uint32 }

func (p *Index[ID]) textOf(w nameWord) string { return p.users[w.user].text[w.at:] }

func (p *Index[ID]) compare(a, b nameWord) int { return strings.Compare(p.textOf(a), p.textOf(b)) }

// Change notes that an account's names may have changed. It does not wait for a search.
func (p *Index[ID]) Change(user ID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.watching {
		p.changed = append(p.changed, user)
	}
	if len(p.changed) > maxUnindexed {
		p.watching, p.changed = false, nil
	}
}

// Forget has the next search build the index again.
func (p *Index[ID]) Forget() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.watching, p.changed = false, nil
}

// news returns the accounts that have changed since the last call. If they are not known, ok is
// false. From then on changes are noted.
func (p *Index[ID]) news() (changed []ID, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	changed, ok = p.changed, p.watching
	p.changed, p.watching = nil, true
	return changed, ok
}

// updateLocked brings the index up to date.
func (p *Index[ID]) updateLocked(s Source[ID]) (err error) {
	changed, ok := p.news()
	if !ok || !p.built || p.dead > len(p.users)/2+MaxCandidates {
		p.slots, p.users, p.words, p.dead = map[ID]uint32{}, nil, nil, 0
		err = p.buildLocked(s)
	} else {
		err = p.addChangedLocked(s, changed)
	}
	if p.built = err == nil; err != nil {
		p.Forget()
	}
	return err
}

func (p *Index[ID]) buildLocked(s Source[ID]) error {
	var added []nameWord
	err := s.EachName(func(id ID, username, display string) {
		added = p.addLocked(added, id, Searchable(display, username))
	})
	p.mergeLocked(added)
	return err
}

func (p *Index[ID]) addChangedLocked(s Source[ID], changed []ID) error {
	var added []nameWord
	for _, id := range changed {
		username, display, err := s.NamesOf(id)
		if err != nil {
			return err
		}
		added = p.addLocked(added, id, Searchable(display, username))
	}
	p.mergeLocked(added)
	return nil
}

// addLocked adds a user in place of what was known of them, and appends their words to a list.
func (p *Index[ID]) addLocked(words []nameWord, id ID, text string) []nameWord {
	if old, ok := p.slots[id]; ok {
		if p.users[old].text == text {
			return words
		}
		p.users[old].dead = true
		p.dead++
	}
	slot := uint32(len(p.users))
	p.slots[id], p.users = slot, append(p.users, indexedPerson[ID]{id: id, text: text})
	starts(text, func(at int) { words = append(words, nameWord{slot, uint32(at)}) })
	return words
}

// mergeLocked adds words to the sorted ones.
func (p *Index[ID]) mergeLocked(added []nameWord) {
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

// Find returns the users whose names have all of some words. The rarest word is looked up in the index.
func (p *Index[ID]) Find(s Source[ID], words []string, limit int) (ids []ID, err error) {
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
	for _, w := range best[:min(len(best), MaxCandidates)] {
		u := p.users[w.user]
		if u.dead || seen[w.user] || !HasWords(u.text, words) {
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
		if strings.Contains(u.text, longest) && !u.dead && !seen[uint32(slot)] && HasWords(u.text, words) {
			if ids = append(ids, u.id); len(ids) == limit {
				break
			}
		}
	}
	return ids, nil
}

// rangeLocked returns the words that begin with a text.
func (p *Index[ID]) rangeLocked(text string) []nameWord {
	from, _ := slices.BinarySearchFunc(p.words, text, func(w nameWord, t string) int { return strings.Compare(p.textOf(w), t) })
	n, _ := slices.BinarySearchFunc(p.words[from:], text, func(w nameWord, t string) int {
		if strings.HasPrefix(p.textOf(w), t) {
			return -1
		}
		return 1
	})
	return p.words[from : from+n]
}

// FindAmong is Find among a few users. Its cost does not depend on the others.
func (p *Index[ID]) FindAmong(s Source[ID], words []string, users []ID) (ids []ID, err error) {
	p.index.Lock()
	defer p.index.Unlock()
	if err := p.updateLocked(s); err != nil || len(words) == 0 {
		return nil, err
	}
	var first []nameWord
	var within []ID
	for _, id := range users {
		slot, ok := p.slots[id]
		if !ok || !HasWords(p.users[slot].text, words) {
			continue
		}
		n := len(first)
		starts(p.users[slot].text, func(at int) {
			if w := (nameWord{slot, uint32(at)}); len(first) == n && strings.HasPrefix(p.textOf(w), words[0]) {
				first = append(first, w)
			}
		})
		if len(first) == n {
			within = append(within, id)
		}
	}
	slices.SortStableFunc(first, p.compare)
	for _, w := range first {
		ids = append(ids, p.users[w.user].id)
	}
	return append(ids, within...), nil
}
