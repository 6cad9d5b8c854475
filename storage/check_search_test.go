package storage

import (
	"bytes"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
)

// indexedWorld returns a store with several segments on disk, and without a running indexer.
func indexedWorld(t *testing.T) *searchWorld {
	w := newSearchWorld(t, 3)
	t.Cleanup(func() { _ = w.s.Close() })
	for range 12 {
		w.batch(50)
	}
	w.search(*w.query())
	if err := w.s.Close(); err != nil {
		t.Fatal(err)
	}
	w.s = openMem(t, w.disk)
	return w
}

// indexEntries returns the keys of the first segment, with their values.
func indexEntries(t *testing.T, s *Store) (all []keyValue) {
	t.Helper()
	err := scanOf(s.db, append(slices.Clone(searchPrefix), 0, 0, 0, 0), func(k key, v []byte) error {
		all = append(all, keyValue{k.build(), bytes.Clone(v)})
		return nil
	})
	if err != nil || len(all) < 5 {
		t.Fatalf("the first segment has %d keys: %v", len(all), err)
	}
	return all
}

// TestCheckSearch: a check notices each key of a segment that is missing or cut, and a missing segment.
func TestCheckSearch(t *testing.T) {
	t.Parallel()
	sequential(t)
	s := indexedWorld(t).s
	expect := func(what string, key []byte, findings uint64, err error) {
		t.Helper()
		if r := runCheck(t, s); err != nil || r.Counts[CodeSearch] != findings || len(r.Counts) != int(findings) || r.Unmendable > 0 {
			t.Fatalf("%s %x: %v, %+v", what, key, err, r)
		}
	}
	all := indexEntries(t, s)
	for _, e := range slices.Concat(all[:3], all[len(all)-3:]) {
		expect("without", e.key, 1, s.db.Delete(e.key, pebble.NoSync))
		expect("cut", e.key, 1, s.db.Set(e.key, e.value[:min(10, len(e.value)/2)], pebble.NoSync))
		expect("whole", e.key, 0, s.db.Set(e.key, e.value, pebble.NoSync))
	}
	lower, upper := bounds(all[0].key[:len(searchPrefix)+4])
	expect("without all from", lower, 1, s.db.DeleteRange(lower, upper, pebble.NoSync))
}

// TestSearchMalformedIndex: a node that cannot load its index makes a new one.
func TestSearchMalformedIndex(t *testing.T) {
	t.Parallel()
	w := indexedWorld(t)
	if err := w.s.db.Delete(indexEntries(t, w.s)[0].key, pebble.Sync); err != nil {
		t.Fatal(err)
	}
	w.reopen()
	for range 10 {
		if q := w.query(); !slices.Equal(w.search(*q), w.scan(q)) {
			t.Fatalf("%+v finds other messages than a scan", q)
		}
	}
}
