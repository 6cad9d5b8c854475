package storage

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// ModelHistory returns a history of the model generator, for tests that import package backup.
func ModelHistory(seed uint64, events int) []*engine.Event {
	w := newWorld(seed, 3, events, 0)
	if seed%2 == 1 {
		w.expire(2)
	}
	return w.all
}

// AppendAll commits events. Those of the kind skip enter the log, and change no view.
func AppendAll(t *testing.T, s *Store, events []*engine.Event, skip engine.Kind) {
	t.Helper()
	begun, err := s.Begin()
	noError(t, err)
	tx := begun.(*Tx)
	for _, e := range events {
		c := *e
		if c.Kind == skip {
			c.Payload = struct{}{}
		}
		_, _, err := tx.Append(&c)
		noError(t, err)
	}
	noError(t, tx.Commit())
}
