package core

import "errors"

const rewindName = "rewind"

// SetRewindMark records that a store's history continues from a restore to an earlier time, which created
// the node o. Clusters then keep the store apart from nodes and streams that have the dropped events.
// Zero removes the mark.
func SetRewindMark(s Store, o Origin) error { return s.SetLocal(rewindName, []byte(o.String())) }

// RewindMark returns the node of SetRewindMark, or 0.
func RewindMark(s Store) (Origin, error) {
	text, err := s.Local(rewindName)
	if errors.Is(err, ErrNotFound) || string(text) == Origin(0).String() {
		return 0, nil
	} else if err != nil {
		return 0, err
	}
	return ParseOrigin(string(text))
}
