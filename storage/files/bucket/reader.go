package bucket

import (
	"errors"
	"fmt"
	"io"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
)

// reader reads an object from any place on. It continues after a lost connection, and with the
// object that has replaced this one.
type reader struct {
	download
	hash   engine.FileHash
	size   int64
	offset int64 // of the next Read. The download follows only then, so seeking there and back is free.
}

// use selects the object to read.
func (r *reader) use(key string, size int64) {
	r.hangUp()
	r.key, r.size, r.first = key, size, nil
}

// Read implements io.Reader.
func (r *reader) Read(p []byte) (int, error) {
	if r.offset >= r.size {
		return 0, io.EOF
	}
	if len(p) == 0 {
		return 0, nil
	}
	if r.at != r.offset {
		r.hangUp()
		r.at = r.offset
	}
	n, err := r.download.Read(p)
	if errors.Is(err, engine.ErrNotFound) {
		if o, lookup := r.b.newest(r.ctx, r.hash); lookup != nil {
			err = lookup
		} else if o.Size == r.size {
			r.use(o.Key, o.Size)
			n, err = r.download.Read(p)
		}
	}
	r.offset = r.at
	switch {
	case n > 0 || err == nil:
		return n, nil
	case errors.Is(err, files.ErrUnreachable) || errors.Is(err, engine.ErrNotFound):
		return 0, err
	case err == io.EOF:
		err = io.ErrUnexpectedEOF
	}
	return 0, fmt.Errorf("%w: %w", files.ErrUnreachable, err) // a refusal is not damage
}

// Seek implements io.Seeker.
func (r *reader) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += r.offset
	case io.SeekEnd:
		offset += r.size
	}
	if offset < 0 {
		return r.offset, fmt.Errorf("seek to %d", offset)
	}
	r.offset = offset
	return offset, nil
}

// Close implements io.Closer.
func (r *reader) Close() error {
	r.hangUp()
	return nil
}
