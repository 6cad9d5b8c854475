package files

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/klatch-chat/klatch/engine"
)

var errOther = errors.New("the content does not match its hash")

// Receive stores a content that another node sends durably, if it is what the hash names. The error
// matches engine.ErrUnavailable if this node cannot store it.
func (s *Store) Receive(h engine.FileHash, size int64, from io.Reader) error {
	if err := s.hasRoom(size); err != nil {
		return err
	}
	path := s.part(engine.MakeID(s.clock.Next(), s.options.Origin))
	got, n, err := replace(path, from)
	_, diskFailed := errors.AsType[*fs.PathError](err)
	if err == nil && (got != h || n != size) {
		err = errOther
	}
	if err == nil {
		err = s.place(path, h, size)
		diskFailed = err != nil
	}
	if diskFailed {
		err = diskError(err)
	}
	if err != nil {
		_ = os.Remove(path + newSuffix) // a later start removes what is left
		_ = os.Remove(path)
		return fmt.Errorf("store a file: %w", err)
	}
	return nil
}
