package storage

import (
	"errors"
	"flag"
	"io"
	"math"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

var scanned = flag.Int("storage.scanned", 0, "messages in the store of TestScanRates; 0 skips it")

// An export and a check read the whole store, so a bare scan is their floor. The counts of bench/operations do not
// show the CPU that they spend on each key.
func TestScanRates(t *testing.T) {
	if *scanned == 0 {
		t.Skip("a measurement: set -storage.scanned")
	}
	const leastRatio = 0.25
	s, err := Open(t.TempDir(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	fillRooms(t, s, *scanned)
	scan := fastestOfThree(t, func() error { return scanAll(s) })
	for name, job := range map[string]func() error{
		"an export": func() error {
			_, err := s.Export(t.Context(), io.Discard, ExportOptions{})
			return err
		},
		"a check": func() error {
			_, err := s.runCheck(t.Context(), CheckOptions{})
			return err
		},
	} {
		took := fastestOfThree(t, job)
		ratio := scan.Seconds() / took.Seconds()
		t.Logf("%s takes %s, at %.2f of the rate of a scan", name, took, ratio)
		if ratio < leastRatio {
			t.Errorf("%s has less than %.2f of the rate of a scan", name, leastRatio)
		}
	}
}

// fillRooms posts to 1,000 rooms, so that neighbours in time are seldom in one room.
func fillRooms(t *testing.T, s *Store, messages int) {
	p := newPoster(s)
	for range messages / benchBatch {
		tx, err := s.Begin()
		if err != nil {
			t.Fatal(err)
		}
		for range benchBatch {
			room := p.seq * 7919 % 1000
			p.room = engine.ID{1, byte(room >> 8), byte(room)}
			if _, _, err := tx.Append(p.next()); err != nil {
				t.Fatal(err)
			}
		}
		if err := tx.Commit(); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.db.Compact(t.Context(), []byte{0}, []byte{0xFF}, false); err != nil {
		t.Fatal(err)
	}
}

func scanAll(s *Store) error {
	it, err := s.db.NewIter(nil)
	if err != nil {
		return err
	}
	for ok := it.First(); ok; ok = it.Next() {
		if _, err := it.ValueAndErr(); err != nil {
			return errors.Join(err, it.Close())
		}
	}
	return it.Close()
}

func fastestOfThree(t *testing.T, job func() error) time.Duration {
	fastest := time.Duration(math.MaxInt64)
	for range 3 {
		start := time.Now()
		if err := job(); err != nil {
			t.Fatal(err)
		}
		fastest = min(fastest, time.Since(start))
	}
	return fastest
}
