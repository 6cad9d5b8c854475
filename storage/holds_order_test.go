package storage

import (
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// A wrong true takes a room out of a hold.
func TestCertainlyAfter(t *testing.T) {
	const here, there engine.Origin = 1, 2
	at := func(d time.Duration, origin engine.Origin) engine.ID {
		return engine.MakeID(engine.StampAt(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC).Add(d)), origin)
	}
	for name, c := range map[string]struct {
		event engine.ID
		want  bool
	}{
		"later on the same node":     {at(time.Second, here), true},
		"earlier on the same node":   {at(-time.Second, here), false},
		"during a partition":         {at(longestPartition, there), false},
		"much later on another node": {at(longestPartition+time.Second, there), true},
		"imported":                   {at(2*longestPartition, engine.NewImportOrigin(engine.Position{})), false},
		"not arrived":                {engine.ID{}, false},
	} {
		if got := certainlyAfter(c.event, at(0, here)); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
