package storage

import (
	"errors"

	"github.com/klatch-chat/klatch/engine"
)

// Events of kinds that this version does not know stay in the log and are replicated. Each leaves
// a note under a key of kind Z, in the same batch. A later version that knows the kind derives the
// event's views when it opens the store, and removes the note. Views do not depend on the order of
// events, so the result is the same as if that version had run all the time.
//
// Snapshots contain the notes too. So a node that receives a snapshot from an older version
// derives what that version could not. A snapshot from a newer version is refused
// (snapshot_verifier.go).

// knows reports whether this version derives views from events of a kind.
func (s *Store) knows(k engine.Kind) bool {
	return (s.hidden == nil || !s.hidden(k)) && engine.NewPayload(k) != nil
}

func (s *Store) kinds() (set kindSet) {
	for k := range 256 {
		if k := engine.Kind(k); s.knows(k) {
			set.add(k)
		}
	}
	return set
}

const deriveBatch = 512 // events

// deriveKnown derives the views of noted events whose kinds are known now.
func (s *Store) deriveKnown(h *heads) error {
	total := 0
	for k := range 256 {
		if k := engine.Kind(k); s.knows(k) {
			n, err := s.deriveKind(k, h)
			if err != nil {
				return err
			}
			total += n
		}
	}
	if total > 0 {
		s.log.Info("derived views of events that an older version did not know", "events", total)
	}
	return nil
}

func (s *Store) deriveKind(kind engine.Kind, h *heads) (total int, err error) {
	prefix := []byte{kindUnknown, byte(kind)}
	at, _ := bounds(prefix)
	for {
		var notes []key
		err := s.listAfter(prefix, at, func(k key, _ []byte) (bool, error) {
			notes = append(notes, k)
			return len(notes) < deriveBatch, nil
		})
		if err != nil || len(notes) == 0 {
			return total, err
		}
		n, err := s.deriveNotes(notes, h)
		if err != nil {
			return total, err
		}
		total += n
		if at = notes[len(notes)-1].build(); len(notes) == deriveBatch {
			s.reportBuild("new events", prefix, at)
		}
	}
}

// deriveNotes derives the views of some events and removes their notes, in one batch. After a
// crash between two batches the next Open continues.
func (s *Store) deriveNotes(notes []key, h *heads) (n int, err error) {
	t := newTx(s, *h)
	defer t.close()
	for i := range notes {
		e, err := s.logged(notes[i].origin, notes[i].seq)
		if errors.Is(err, &engine.Error{Code: engine.CodeInvalidField}) {
			// The event stays in the log unchanged. A node that knows the kind would not have accepted it.
			s.log.Warn("an event's content cannot be read: views omit it", "origin", notes[i].origin, "seq", notes[i].seq, "err", err)
			continue
		}
		if err != nil {
			return 0, err
		}
		t.note(t.apply(e))
		t.note(t.del(notes[i].build()))
		n++
	}
	return n, s.commitInstall(t, h)
}

// logged reads one event of the log.
func (s *Store) logged(o engine.Origin, seq uint64) (*engine.Event, error) {
	v, err := orNotFound(s.get(logKey(o, seq)))
	if err != nil {
		return nil, err
	}
	entry, err := s.entry(o, seq, v)
	if err != nil {
		return nil, err
	}
	return entry.Load()
}
