package filesync

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// remoteFile reads a file of another node, range by range, so that no request lasts long.
type remoteFile struct {
	s        *Sync
	ctx      context.Context
	url      string
	at, size int64

	body  io.ReadCloser // of the current range; nil: none
	from  int64         // where that range begins
	abort context.CancelFunc
}

func (s *Sync) openRemote(ctx context.Context, node engine.Origin, h engine.FileHash) (*remoteFile, error) {
	r := &remoteFile{s: s, ctx: ctx, url: fmt.Sprintf("http://%s%s%x", node, Path, h[:])}
	return r, r.next()
}

// next requests the next range.
func (r *remoteFile) next() error {
	request, err := http.NewRequestWithContext(r.ctx, http.MethodGet, r.url, http.NoBody)
	if err != nil {
		return err
	}
	request.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", r.at, r.at+rangeSize-1))
	ctx, abort := context.WithCancel(r.ctx)
	got, err := r.s.client.Do(request.WithContext(ctx))
	if err != nil {
		abort()
		return err
	}
	r.body, r.from, r.abort = got.Body, r.at, abort
	switch got.StatusCode {
	case http.StatusPartialContent:
		_, size, _ := strings.Cut(got.Header.Get("Content-Range"), "/")
		r.size, err = strconv.ParseInt(size, 10, 64)
	case http.StatusOK: // an empty file has no ranges
		r.size = got.ContentLength
	case http.StatusNotFound:
		err = engine.ErrNotFound
	default:
		err = errors.New(got.Status)
	}
	if err != nil {
		r.endRange()
	}
	return err
}

func (r *remoteFile) endRange() {
	if r.body != nil {
		_ = r.body.Close()
		r.abort()
		r.body = nil
	}
}

// Read implements io.Reader. It fails if the other node stalls.
func (r *remoteFile) Read(b []byte) (int, error) {
	for r.at < r.size {
		if r.body == nil {
			if err := r.next(); err != nil {
				return 0, err
			}
		}
		stalled := time.AfterFunc(answerTimeout, r.abort)
		n, err := r.body.Read(b)
		stalled.Stop()
		// A range that broke after some progress is continued: a slow reader outlasts the peer's timeout.
		if r.at += int64(n); err != nil && r.at > r.from {
			r.endRange()
			err = nil
		}
		if n > 0 || err != nil || len(b) == 0 {
			return n, err
		}
	}
	return 0, io.EOF
}

// Seek implements io.Seeker.
func (r *remoteFile) Seek(offset int64, whence int) (int64, error) {
	switch whence {
	case io.SeekCurrent:
		offset += r.at
	case io.SeekEnd:
		offset += r.size
	}
	if offset < 0 {
		return r.at, fmt.Errorf("seek to %d", offset)
	}
	if offset != r.at {
		r.endRange()
		r.at = offset
	}
	return offset, nil
}

// Close implements io.Closer.
func (r *remoteFile) Close() error {
	r.endRange()
	return nil
}
