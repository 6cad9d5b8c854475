package zipstream

import (
	"bytes"
	"io"
	"os"
)

const spoolMemory = 256 << 10

// Spool collects bytes that are needed later. What exceeds spoolMemory goes to a temporary file without a name,
// so nothing is left after a crash. If no such file can be written, as in a container without /tmp, the rest
// stays in memory. The zero Spool is empty.
type Spool struct {
	file   *os.File
	stored int64 // in the file
	tail   []byte
	failed bool
}

// Append adds bytes.
func (s *Spool) Append(b []byte) {
	s.tail = append(s.tail, b...)
	if len(s.tail) >= spoolMemory && !s.failed {
		s.failed = s.spill() != nil
	}
}

func (s *Spool) spill() error {
	if s.file == nil {
		f, err := os.CreateTemp("", "klatch-spool-")
		if err != nil {
			return err
		}
		s.file = f
		if err := os.Remove(f.Name()); err != nil {
			return err
		}
	}
	if _, err := s.file.WriteAt(s.tail, s.stored); err != nil {
		return err
	}
	s.stored += int64(len(s.tail))
	s.tail = s.tail[:0]
	return nil
}

// Reader reads all that was added. It is valid until the next Append.
func (s *Spool) Reader() io.Reader {
	if s.file == nil {
		return bytes.NewReader(s.tail)
	}
	return io.MultiReader(io.NewSectionReader(s.file, 0, s.stored), bytes.NewReader(s.tail))
}

// Close releases the file.
func (s *Spool) Close() {
	if s.file != nil {
		_ = s.file.Close() // nobody needs its content any more
	}
}
