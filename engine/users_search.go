package engine

import (
	"errors"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/text/nameindex"
)

// MaxSearch is the most characters of a search for a name.
const MaxSearch = 100

// accountNames is the source of the index of names.
type accountNames struct {
	Store
}

// NamesOf implements nameindex.Source.
func (s accountNames) NamesOf(id ID) (username, displayName string, err error) {
	u, err1 := s.User(id)
	st, err2 := s.Standing(id)
	if st.Deleted {
		u = User{}
	}
	return u.Username, u.DisplayName, IgnoreNotFound(FirstError(err1, err2))
}

// notePeople notes an account that an event has changed.
func (e *Engine) notePeople(c committed) {
	switch c.Kind {
	case KindUserCreated, KindUserUpdated, KindAccountSet:
		e.people.Change(c.User)
		e.accountChanges.Add(1)
	}
}

// AccountChanges returns a number that grows after each event that may have changed a user's name.
func AccountChanges(e *Engine) uint64 { return e.accountChanges.Load() }

// IDsNamed finds accounts by the words of their names. The one with the text as its username is the first.
func (e *Engine) IDsNamed(text string, limit int) ([]ID, error) {
	ids, err := e.idsNamed(text, func(words []string) ([]ID, error) { return e.people.Find(accountNames{e.store}, words, limit) })
	return ids[:min(len(ids), limit)], err
}

// IDsNamedAmong is IDsNamed among a few users.
func (e *Engine) IDsNamedAmong(text string, users []ID) ([]ID, error) {
	ids, err := e.idsNamed(text, func(words []string) ([]ID, error) { return e.people.FindAmong(accountNames{e.store}, words, users) })
	if len(ids) > 0 && !slices.Contains(users, ids[0]) { // the one with that username
		ids = ids[1:]
	}
	return ids, err
}

func (e *Engine) idsNamed(text string, find func(words []string) ([]ID, error)) ([]ID, error) {
	if err := CheckText("search", text, 0, MaxSearch); err != nil {
		return nil, err
	}
	ids, err := find(nameindex.WordsOf(text))
	if err != nil {
		return nil, err
	}
	exact, err := e.store.UserNamed(NormalName(strings.TrimPrefix(text, "@")))
	if err == nil {
		ids = slices.Insert(slices.DeleteFunc(ids, func(id ID) bool { return id == exact }), 0, exact)
	} else if !errors.Is(err, ErrNotFound) {
		return nil, err
	}
	return ids, nil
}
