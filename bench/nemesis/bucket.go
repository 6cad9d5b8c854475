package nemesis

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"

	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

// bucket is an S3 server that can fail.
type bucket struct {
	objects http.Handler
	fault   atomic.Pointer[Fault] // nil: it works
}

func (b *bucket) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch f := b.fault.Load(); {
	case f == nil:
	case f.Trouble == bucketDown:
		panic(http.ErrAbortHandler) // closes the connection
	case f.Trouble == bucketSlow:
		retry.Sleep(r.Context(), f.Rule.late())
	case isWrite(r):
		_, _ = io.Copy(io.Discard, r.Body)
		w.WriteHeader(http.StatusInsufficientStorage)
		return
	}
	b.objects.ServeHTTP(w, r)
}

func isWrite(r *http.Request) bool { return r.Method != http.MethodGet && r.Method != http.MethodHead }

// serveBucket makes an S3 server listen on a site until it is closed, and returns the bucket's URL there.
func serveBucket(server *http.Server, network Network, site int) (url string, err error) {
	l, err := network.(brokerNetwork).listen(site)
	if err != nil {
		return "", err
	}
	go func() { _ = server.Serve(l) }()
	return fmt.Sprintf("http://%s/%s", l.Addr(), s3test.Bucket), nil
}

// failBucket carries out a fault of the bucket. Afterwards files and the continuous backup must work again.
func (s *strikes) failBucket(ctx context.Context, f Fault) error {
	shared, _ := s.relay(ctx, f)
	if shared == nil { // relay has reported it
		return nil
	}
	b := s.fleet.brokers
	b.bucket.fault.Store(&f)
	retry.Sleep(ctx, f.For)
	if err := s.fleet.each(func(n *node) error { return s.warden.probeFiles(ctx, n, f, shared) }); err != nil {
		s.warden.unhealthy(f, err)
	}
	s.warden.expect(ctx, f, func() error {
		if err := s.warden.allWrite(ctx); err != nil && !b.streamFull(ctx) { // only a snapshot makes space
			return err
		}
		return nil
	})
	b.bucket.fault.Store(nil)
	s.relay(ctx, f)
	return s.fleet.awaitBackup(ctx)
}

// probeFiles checks that a node stays ready during a fault of the bucket, and returns 503 for exactly
// those transfers that the bucket cannot do.
func (w *warden) probeFiles(ctx context.Context, n *node, f Fault, shared *Op) error {
	transfer := func(r request, possible bool) error {
		r.token, r.timeout = w.token, reactionTimeout
		a, err := n.call(ctx, r)
		if err == nil && (possible && a.status >= 300 || !possible && a.status != http.StatusServiceUnavailable) {
			err = fmt.Errorf("%s %s returns %d %s", r.method, r.path, a.status, a.code)
		}
		return err
	}
	var content []byte
	w.on(n, func() { content = w.noise(smallFile) })
	_, read := n.get(ctx, "/rooms/"+shared.Room+"/messages", w.token, nil)
	if err := errors.Join(read,
		transfer(formRequest(content), f.Trouble == bucketSlow),
		transfer(request{method: http.MethodGet, path: filePath(shared.Message)}, f.Trouble != bucketDown),
		n.ready(ctx),
	); err != nil {
		return fmt.Errorf("node %d: %w", n.index, err)
	}
	return nil
}
