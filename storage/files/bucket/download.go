package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/minio/minio-go/v7"

	"github.com/klatch-chat/klatch/storage/files"
)

// maxRestarts is how often get starts again with an object that was overwritten.
const maxRestarts = 3

var errOverwritten = errors.New("the object was overwritten during its download")

// download reads one version of an object. After a failure it requests the range that is left.
type download struct {
	b     *Bucket
	ctx   context.Context
	key   string
	at    int64
	first *minio.ObjectInfo // of the first response
	body  io.ReadCloser     // continues at at; nil: to be requested
}

// get returns at most limit bytes of an object.
func (b *Bucket) get(ctx context.Context, key string, limit int64) ([]byte, error) {
	for range maxRestarts + 1 {
		d := &download{b: b, ctx: ctx, key: key}
		content, err := io.ReadAll(io.LimitReader(d, limit))
		d.hangUp()
		if !errors.Is(err, errOverwritten) {
			return content, err
		}
	}
	return nil, fmt.Errorf("%w: %s: %s: %w", files.ErrUnreachable, b.url, key, errOverwritten)
}

// Read implements io.Reader.
func (d *download) Read(p []byte) (n int, err error) {
	var eof error
	read := func() (err error) {
		n, err = d.body.Read(p)
		d.at += int64(n)
		if err == io.EOF {
			eof = err
		} else if err != nil && n == 0 { // otherwise it comes again
			d.hangUp()
			return err
		}
		return nil
	}
	if d.body != nil && read() == nil {
		return n, eof
	}
	if err := d.b.do(d.ctx, func(ctx context.Context) error {
		if err := d.request(ctx); err != nil {
			return err
		}
		return read()
	}); err != nil {
		return 0, err
	}
	return n, eof
}

// request makes one attempt to set body. It compares versions itself, and so needs no If-Match of the server.
func (d *download) request(ctx context.Context) error {
	var o minio.GetObjectOptions
	if d.at > 0 {
		o.Set("Range", fmt.Sprintf("bytes=%d-", d.at))
	}
	body, info, header, err := d.b.client.GetObject(ctx, d.b.name, d.key, o)
	if response(err).StatusCode == http.StatusRequestedRangeNotSatisfiable {
		return errOverwritten
	}
	if err != nil {
		return err
	}
	if d.body = body; d.first == nil {
		d.first = &info
	}
	if info.ETag != d.first.ETag || info.ETag == "" && !info.LastModified.Equal(d.first.LastModified) {
		err = errOverwritten
	} else if header.Get("Content-Range") == "" { // a proxy may ignore Range (RFC 9110, 14.2)
		_, err = io.CopyN(io.Discard, body, d.at)
	}
	if err != nil {
		d.hangUp()
	}
	return err
}

// hangUp ends the response that is being read.
func (d *download) hangUp() {
	if d.body != nil {
		_ = d.body.Close() // it was only read
		d.body = nil
	}
}
