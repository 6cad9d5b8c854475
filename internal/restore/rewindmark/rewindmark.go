// Package rewindmark marks a store that was restored to an earlier time. A restore sets the mark, and both
// kinds of cluster read it.
package rewindmark

import (
	"errors"

	"github.com/klatch-chat/klatch/engine"
)

const rewindName = "rewind"

// Set records that a store's history continues from a restore to an earlier time, which created
// the node o. Clusters then keep the store apart from nodes and streams that have the dropped events.
// Zero removes the mark.
func Set(s engine.Store, o engine.Origin) error { return s.SetLocal(rewindName, []byte(o.String())) }

// Get returns the node of Set, or 0.
func Get(s engine.Store) (engine.Origin, error) {
	text, err := s.Local(rewindName)
	if errors.Is(err, engine.ErrNotFound) || string(text) == engine.Origin(0).String() {
		return 0, nil
	} else if err != nil {
		return 0, err
	}
	return engine.ParseOrigin(string(text))
}
