package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/minio/minio-go/v7"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
)

// reader reads an object from any place on. It continues after a lost connection, and with the
// object that has replaced this one.
type reader struct {
	b        *Bucket
	ctx      context.Context
	cancel   context.CancelCauseFunc
	hash     engine.FileHash
	key      string
	size, at int64
	body     io.ReadCloser // nil: to be requested
	bodyAt   int64         // where body continues
}

// Read implements io.Reader.
func (r *reader) Read(p []byte) (n int, err error) {
	if r.at >= r.size {
		return 0, io.EOF
	}
	if len(p) == 0 {
		return 0, nil
	}
	if r.bodyAt != r.at {
		r.hangUp()
	}
	for try := 0; ; try++ {
		if r.body == nil {
			err = r.request()
		}
		if err == nil {
			n, err = r.body.Read(p)
			r.at += int64(n)
			r.bodyAt = r.at
		}
		if n > 0 || err == nil { // an error will come again
			return n, nil
		}
		r.hangUp()
		if try == 1 || r.ctx.Err() != nil {
			if errors.Is(err, io.EOF) {
				err = io.ErrUnexpectedEOF
			}
			if err = r.b.explain(err); !errors.Is(err, files.ErrUnreachable) && !errors.Is(err, engine.ErrNotFound) {
				err = fmt.Errorf("%w: %w", files.ErrUnreachable, err) // a refusal is not damage
			}
			return 0, err
		}
		if o, lookup := r.b.newest(r.ctx, r.hash); lookup == nil && o.Size == r.size {
			r.key = o.Key
		}
		err = nil
	}
}

func (r *reader) request() error {
	var o minio.GetObjectOptions
	if r.at > 0 {
		if err := o.SetRange(r.at, 0); err != nil { // to the end
			return err
		}
	}
	body, _, _, err := r.b.client.GetObject(r.ctx, r.b.name, r.key, o)
	if err == nil {
		r.body = body
	}
	return err
}

// Seek implements io.Seeker.
func (r *reader) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += r.at
	case io.SeekEnd:
		offset += r.size
	}
	if offset < 0 {
		return r.at, fmt.Errorf("seek to %d", offset)
	}
	r.at = offset
	return offset, nil
}

// Close implements io.Closer.
func (r *reader) Close() error {
	r.hangUp()
	r.cancel(nil)
	return nil
}

// hangUp ends the response that is being read.
func (r *reader) hangUp() {
	if r.body != nil {
		_ = r.body.Close() // it was only read
		r.body = nil
	}
}
