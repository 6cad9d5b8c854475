package backup

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
)

// Tar is a Target that writes a tar stream.
type Tar struct{ w *tar.Writer }

// NewTar begins a stream.
func NewTar(w io.Writer) *Tar { return &Tar{tar.NewWriter(w)} }

// File implements Target.
func (t *Tar) File(name string, content []byte) error {
	if err := t.w.WriteHeader(header(name, int64(len(content)))); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	if _, err := t.w.Write(content); err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	if name != manifestName {
		return nil
	}
	if err := t.w.Close(); err != nil {
		return fmt.Errorf("end the stream: %w", err)
	}
	return nil
}

// Discard implements Target. A stream without its manifest is no backup.
func (t *Tar) Discard() {}

// header returns the same header for the same name and size, always.
func header(name string, size int64) *tar.Header {
	return &tar.Header{Typeflag: tar.TypeReg, Name: name, Size: size, Mode: 0o600, Format: tar.FormatUSTAR}
}

const blockSize = 512

// stream is an Archive that accepts exactly the bytes that Tar writes.
type stream struct {
	r     io.Reader
	at    int64  // bytes that have been read
	last  string // name of the previous file
	ended bool
	buf   []byte
}

// OpenTar reads a backup from a tar stream.
func OpenTar(r io.Reader) Archive { return &stream{r: r} }

func (s *stream) next() (name string, content []byte, err error) {
	if s.ended {
		return "", nil, io.EOF
	}
	block := make([]byte, blockSize)
	begin := s.at
	if err := s.read(block); err != nil {
		return "", nil, s.cut(err, "after "+s.where())
	}
	if isZero(block) {
		return "", nil, s.trailer()
	}
	if name, content, err = s.file(block, begin); err != nil {
		return "", nil, err
	}
	s.last = name
	return name, content, nil
}

// where names the last file, or the beginning, for error messages.
func (s *stream) where() string {
	if s.last == "" {
		return "its beginning"
	}
	return s.last
}

// file reads the file that follows a header.
func (s *stream) file(block []byte, begin int64) (name string, content []byte, err error) {
	h, err := tar.NewReader(bytes.NewReader(block)).Next()
	if err != nil || !bytes.Equal(block, encodeHeader(h.Name, h.Size)) {
		return "", nil, s.broken("the header at byte %d, after %s, is not one that klatch writes", begin, s.where())
	}
	if h.Size > limitOf(h.Name) {
		return "", nil, s.broken("%s has %d bytes: more than any file of a backup", h.Name, h.Size)
	}
	padded := (h.Size + blockSize - 1) / blockSize * blockSize
	if int64(cap(s.buf)) < padded {
		s.buf = make([]byte, padded)
	}
	content = s.buf[:padded]
	if err := s.read(content); err != nil {
		return "", nil, s.cut(err, "in "+h.Name)
	}
	if !isZero(content[h.Size:]) {
		return "", nil, s.broken("the padding after %s has changed", h.Name)
	}
	return h.Name, content[:h.Size], nil
}

// encodeHeader returns the header block that Tar writes, or nil if Tar cannot write one.
func encodeHeader(name string, size int64) []byte {
	var b bytes.Buffer
	if tar.NewWriter(&b).WriteHeader(header(name, size)) != nil {
		return nil
	}
	return b.Bytes()
}

// trailer reads the second zero block, which must be the end of the stream.
func (s *stream) trailer() error {
	block := make([]byte, blockSize)
	if err := s.read(block); err != nil {
		return s.cut(err, "in the block that ends it")
	}
	if !isZero(block) {
		return s.broken("the block that ends it, at byte %d, has changed", s.at-blockSize)
	}
	if n, err := io.ReadFull(s.r, block[:1]); n > 0 {
		return s.broken("unexpected data after its end, at byte %d", s.at)
	} else if !errors.Is(err, io.EOF) {
		return fmt.Errorf("read the backup: %w", err)
	}
	s.ended = true
	return io.EOF
}

func (s *stream) read(b []byte) error {
	n, err := io.ReadFull(s.r, b)
	s.at += int64(n)
	return err
}

// cut returns a DamageError if the stream has ended, and else the read error.
func (s *stream) cut(err error, where string) error {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return s.broken("it ends at byte %d, %s", s.at, where)
	}
	return fmt.Errorf("read the backup: %w", err)
}

// broken ends the stream, because the files after the damage cannot be found.
func (s *stream) broken(format string, args ...any) error {
	s.ended = true
	return damaged("the tar stream", format, args...)
}

func isZero(b []byte) bool {
	return bytes.Count(b, []byte{0}) == len(b)
}
