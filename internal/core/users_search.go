package core

import (
	"errors"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/nameindex"
)

// MaxSearch is the most characters of a search for a name.
const MaxSearch = 100

// accountNames is the source of the index of names.
type accountNames struct {
	FullStore
	engine *Engine
}

// NamesOf implements nameindex.Source.
func (s accountNames) NamesOf(id ID) (username, displayName string, err error) {
	if s.engine.Requires("Names") != nil { // the index would have only the accounts that have changed
		return "", "", nil
	}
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
	}
}

// IDsNamed finds accounts by the words of their names. The one with the text as its username is the first.
func (e *Engine) IDsNamed(text string, limit int) ([]ID, error) {
	if err := CheckText("search", text, 0, MaxSearch); err != nil {
		return nil, err
	}
	ids, err := e.people.Find(accountNames{e.store, e}, nameindex.WordsOf(text), limit)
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
