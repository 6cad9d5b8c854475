package storage

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

// instant reads the store as it was when an iterator was opened, which must stay open meanwhile. So a page
// and what is stored apart from its messages are of one state. A Pebble snapshot would take the lock of
// the database twice for each page.
type instant struct{ of *iterator }

// iter is Store.iter.
func (i instant) iter(prefix []byte) (*iterator, error) {
	o := &pebble.IterOptions{KeyTypes: pebble.IterKeyTypePointsOnly}
	o.LowerBound, o.UpperBound = bounds(prefix)
	it, err := i.of.Clone(pebble.CloneOptions{IterOptions: o})
	if err != nil {
		return nil, fmt.Errorf("read: %w", err)
	}
	return &iterator{it, i.of.reads}, nil
}

// get is Store.get.
func (i instant) get(key []byte) ([]byte, error) {
	it, err := i.of.Clone(pebble.CloneOptions{IterOptions: &pebble.IterOptions{KeyTypes: pebble.IterKeyTypePointsOnly}})
	if err != nil {
		return nil, fmt.Errorf("read: %w", err)
	}
	v, err := (&prober{it}).get(key)
	return v, done(&iterator{it, i.of.reads}, err)
}
