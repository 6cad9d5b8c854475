package peering

import (
	"errors"
	"io"
	"log/slog"

	"github.com/klatch-chat/klatch/engine"
)

// IndexedSnapshot is a snapshot that also has the store's indexes, which spare the receiver building them.
type IndexedSnapshot interface {
	// IndexVersion names their format. Only a seed with the same SeedIndexVersion takes them.
	IndexVersion() string
	// NextIndex returns further chunks for Seed.Write once Next has returned io.EOF, and then io.EOF. The
	// snapshot can be installed after any number of them.
	NextIndex() ([]byte, error)
}

// NextIndex ends the indexes early if they cannot be read, so that a damaged index prevents no snapshot.
func NextIndex(s IndexedSnapshot, log *slog.Logger) ([]byte, error) {
	b, err := s.NextIndex()
	if err != nil && !errors.Is(err, io.EOF) {
		log.Warn("could not add the indexes to a snapshot", "err", err)
		err = io.EOF
	}
	return b, err
}

// SeedIndexVersion returns the version of the indexes that a seed takes, or "".
func SeedIndexVersion(seed engine.Seed) string {
	if s, ok := seed.(interface{ IndexVersion() string }); ok {
		return s.IndexVersion()
	}
	return ""
}
