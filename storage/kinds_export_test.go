package storage

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// ModelHistory returns a history of the model generator, for tests that import package backup.
func ModelHistory(seed uint64, events int) []*engine.Event { return newWorld(seed, 3, events, 0).all }

// AppendAll commits events. Those of the kind skip enter the log, and change no view.
func AppendAll(t *testing.T, s *Store, events []*engine.Event, skip engine.Kind) {
	t.Helper()
	tx := newTx(s, s.heads)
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
