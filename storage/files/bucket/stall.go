package bucket

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

const (
	// stallTimeout is how long a request may move no byte.
	stallTimeout = 15 * time.Second

	// Proxies and socket buffers accept the bytes of an upload long before the server has them. So each
	// MiB that was sent, up to maxBuffered, extends the timeout by its own length.
	maxBuffered = 2 << 20
)

var errStalled = fmt.Errorf("the transfer has stalled: %w", context.DeadlineExceeded)

// stallsKey holds, in the context of a request, how many earlier attempts have stalled.
type stallsKey struct{}

// stallTransport cancels requests that make no progress.
type stallTransport struct {
	*http.Transport
	responded atomic.Bool // to any request
}

// RoundTrip implements http.RoundTripper.
func (t *stallTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(r.Context())
	r = r.WithContext(ctx)
	var returned atomic.Bool // the body may still be read after an early response
	sending := time.AfterFunc(stallTimeout, func() {
		if !returned.Load() {
			cancel(errStalled)
		}
	})
	if r.Body != nil {
		stalls, _ := ctx.Value(stallsKey{}).(int) // the buffers may be larger than assumed
		r.Body = &requestBody{ReadCloser: r.Body, timer: sending, timeout: stallTimeout << min(stalls, 2)}
	}
	response, err := t.Transport.RoundTrip(r)
	returned.Store(true)
	sending.Stop()
	if err != nil {
		cancel(err)
		return nil, context.Cause(ctx)
	}
	t.responded.Store(true)
	response.Body = &responseBody{response.Body, cancel}
	return response, nil
}

type requestBody struct {
	io.ReadCloser
	timer   *time.Timer
	timeout time.Duration
	sent    int64
}

func (b *requestBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.sent += int64(n)
	b.timer.Reset(b.timeout + b.timeout*time.Duration(min(b.sent, maxBuffered))>>20)
	return n, err
}

type responseBody struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

// Read counts only its own time, so a slow consumer is no stall. It reads little at once, because
// net/http fills the whole buffer from a chunked response before it returns.
func (b *responseBody) Read(p []byte) (int, error) {
	timer := time.AfterFunc(stallTimeout, func() { b.cancel(errStalled) })
	defer timer.Stop()
	return b.ReadCloser.Read(p[:min(len(p), 32<<10)])
}

func (b *responseBody) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
