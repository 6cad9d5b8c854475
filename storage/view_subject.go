package storage

import (
	"errors"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
)

// Users and messages may show the subjects of their accounts (engine/subjects.go). No index leads from
// an author to the cached pages that show them, so a change of a subject invalidates the whole cache. That
// is rare. A new account is no such change, unless a message of another node has arrived before it.

// shownSubjects is a store's state for showing subjects.
type shownSubjects struct {
	on            atomic.Bool
	authorMissing atomic.Bool // a message may be cached whose author has no account yet
	warned        atomic.Bool // of an address
}

// ShowSubjects says whether users and messages have their subjects. An engine calls it when it opens: set
// engine.Config.ShowSubjects instead.
func (s *Store) ShowSubjects(on bool) {
	if s.subjects.on.Swap(on) != on {
		s.cache.invalidateAll()
	}
}

// readShownUser is readUser with the subject, if that is shown.
func (s *Store) readShownUser(g getter, id engine.ID) (engine.User, error) {
	u, err := readUser(g, id)
	if err != nil || !s.subjects.on.Load() {
		return u, err
	}
	stored, err := readRecord(g, id, engine.RecordSet{Type: engine.AccountSubjects.Name})
	if errors.Is(err, engine.ErrNotFound) {
		return u, nil
	}
	if err != nil {
		return engine.User{}, err
	}
	u.Subject = subjectIn(&stored)
	if !s.subjects.warned.Load() && engine.IsAddress(u.Subject) && !s.subjects.warned.Swap(true) {
		s.log.Warn("a subject is an e-mail address or a telephone number, and other users can read it", "user", id,
			"remedy", "turn --show-subjects off, unless your users may know each other's addresses")
	}
	return u, nil
}

// subjectIn returns the subject in a record of engine.AccountSubjects; "" if it is removed or malformed.
func subjectIn(p *engine.RecordSet) string {
	record, _, err := engine.AccountSubjects.Decode(nil, p)
	if err != nil {
		return ""
	}
	return record.Sub
}

// withSubjects adds their authors' subjects to messages, if subjects are shown.
func (s *Store) withSubjects(list ...*engine.Message) error {
	if !s.subjects.on.Load() {
		return nil
	}
	for _, m := range list {
		if m.System {
			continue
		}
		u, err := s.User(m.User)
		if errors.Is(err, engine.ErrNotFound) {
			// Either the second read finds the account, or the commit that creates it finds the flag.
			s.subjects.authorMissing.Store(true)
			u, err = s.User(m.User)
		}
		if ignoreNotFound(err) != nil {
			return err
		}
		m.Subject = u.Subject
	}
	return nil
}

// subjectChanges invalidates what shows the subject of a user, if it is about to be another one.
func (t *Tx) subjectChanges(user engine.ID, subject string) error {
	if !t.s.subjects.on.Load() {
		return nil
	}
	t.invalidate(engine.About(engine.AboutUser, user, engine.ID{}))
	committed, err := t.s.User(user)
	if err != nil {
		return ignoreNotFound(err)
	}
	if committed.Subject != subject {
		t.invalidatedAll = true
	}
	return nil
}

// invalidateMissingAuthors follows the other invalidations of a batch that has created accounts.
func (s *Store) invalidateMissingAuthors() {
	if s.subjects.authorMissing.Swap(false) {
		s.cache.invalidateAll()
	}
}
