package storage

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestMoreMemoryFillsOnDemand(t *testing.T) {
	small, large := Options{Memory: 224 << 20}, Options{Memory: 384 << 20, FS: vfs.NewMem()}
	if a, b := small.shares(), large.shares(); a.tables != b.tables || a.memtable != b.memtable || a.blocks != b.blocks || b.records-a.records != 160<<20 {
		t.Errorf("the shares grow from %+v to %+v", a, b)
	}
	s, err := Open("data", large)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if got := s.cache.entries.MaxCost() >> 20; got != 202 {
		t.Errorf("records have %d MiB, want 202", got)
	}
}
