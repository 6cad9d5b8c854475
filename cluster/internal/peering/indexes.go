package peering

import (
	"errors"
	"io"
	"log/slog"

	"github.com/klatch-chat/klatch/engine"
)

// NextIndex ends the indexes early if they cannot be read, so that a damaged index prevents no snapshot.
func NextIndex(s engine.Snapshot, log *slog.Logger) ([]byte, error) {
	b, err := s.NextIndex()
	if err != nil && !errors.Is(err, io.EOF) {
		log.Warn("could not add the indexes to a snapshot", "err", err)
		err = io.EOF
	}
	return b, err
}
