package picture

import "io"

const windowSize = 4 << 10

// source is a file being read. It remembers the first error that is not the file's end, as
// decoders report a failing disk and a damaged image alike.
type source struct {
	r    io.ReaderAt
	size int64
	err  error

	window   []byte // the last bytes that peek has read, which saves a system call for each header
	windowAt int64
}

func (s *source) ReadAt(b []byte, off int64) (int, error) {
	n, err := s.r.ReadAt(b, off)
	if err != nil && err != io.EOF && s.err == nil {
		s.err = err
	}
	return n, err
}

func (s *source) reader() *io.SectionReader { return s.section(span{0, s.size}) }

func (s *source) section(of span) *io.SectionReader {
	return io.NewSectionReader(s, of.from, of.size())
}

// full reads exactly len(b) bytes.
func (s *source) full(b []byte, off int64) error {
	if off < 0 || off+int64(len(b)) > s.size {
		return io.ErrUnexpectedEOF
	}
	n, err := s.ReadAt(b, off)
	switch {
	case n == len(b):
		return nil
	case err == io.EOF:
		return io.ErrUnexpectedEOF
	}
	return err
}

// peek returns n bytes, which are valid until the next call, or nil if they cannot be read.
func (s *source) peek(off int64, n int) []byte {
	if off < 0 || off > s.size-int64(n) {
		return nil
	}
	if off < s.windowAt || off+int64(n) > s.windowAt+int64(len(s.window)) {
		size := int(min(int64(max(n, windowSize)), s.size-off))
		if cap(s.window) < size {
			s.window = make([]byte, size)
		}
		if s.window, s.windowAt = s.window[:size], off; s.full(s.window, off) != nil {
			s.window = s.window[:0]
			return nil
		}
	}
	return s.window[off-s.windowAt:][:n]
}

// has reports whether a span begins with a prefix.
func (s *source) has(in span, prefix string) bool {
	return in.size() >= int64(len(prefix)) && string(s.peek(in.from, len(prefix))) == prefix
}

// anyBlock reports whether a block of a span matches, or cannot be read. The blocks overlap, so that each
// run of up to overlap bytes is within one.
func (s *source) anyBlock(in span, overlap int64, match func([]byte) bool) bool {
	const block = 64 << 10
	for pos := in.from; pos < in.end; pos += block {
		if b := s.peek(pos, int(min(block+overlap, in.end-pos))); b == nil || match(b) {
			return true
		}
	}
	return false
}

// bigEndian returns a number of up to 8 bytes, or 0 if it cannot be read. Sums of a few results
// do not overflow.
func (s *source) bigEndian(off int64, size int) int64 {
	var n uint64
	for _, b := range s.peek(off, size) {
		n = n<<8 | uint64(b)
	}
	return int64(min(n, 1<<60))
}

// littleEndian is bigEndian for the other byte order, and up to 4 bytes.
func (s *source) littleEndian(off int64, size int) (n int64) {
	for i, b := range s.peek(off, size) {
		n |= int64(b) << (8 * i)
	}
	return n
}
