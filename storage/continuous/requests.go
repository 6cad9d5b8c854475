package continuous

import (
	"context"
	"errors"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/storage/files"
)

// outagePause is how long a restore waits after the bucket's client has given up.
const outagePause = 10 * time.Second

type request = func(context.Context) error

// watch makes a request of the service. Stats shows its error for as long as the client repeats it.
func (s *Service) watch(ctx context.Context, send request) error {
	defer s.update(func() { delete(s.retrying, &send) })
	return send(retry.Long(ctx, func(err error) {
		err = explain(err)
		s.update(func() { s.retrying[&send] = err })
		s.logFailure(err)
	}))
}

// outlast makes a request of a restore, and repeats it until an outage ends. Giving up would discard the download.
func (o Options) outlast(ctx context.Context, send request) error {
	for {
		err := send(ctx)
		if !errors.Is(err, files.ErrUnreachable) || ctx.Err() != nil {
			return err
		}
		o.report(err)
		if err := retry.Sleep(ctx, outagePause); err != nil {
			return err
		}
	}
}

func (o Options) report(err error) {
	if o.Retrying != nil {
		o.Retrying(explain(err))
	}
}

// through returns a repository that passes each request to a function.
func (r *Repository) through(do func(context.Context, request) error) *Repository {
	return &Repository{objects: intercepted{r.objects, do}, key: r.key}
}

type intercepted struct {
	next files.Objects
	do   func(context.Context, request) error
}

func (o intercepted) Put(ctx context.Context, name string, content []byte) error {
	return o.do(ctx, func(ctx context.Context) error { return o.next.Put(ctx, name, content) })
}

func (o intercepted) Get(ctx context.Context, name string) (content []byte, err error) {
	err = o.do(ctx, func(ctx context.Context) (err error) { content, err = o.next.Get(ctx, name); return err })
	return content, err
}

func (o intercepted) List(ctx context.Context, prefix string) (names map[string]time.Time, err error) {
	err = o.do(ctx, func(ctx context.Context) (err error) { names, err = o.next.List(ctx, prefix); return err })
	return names, err
}

func (o intercepted) Remove(ctx context.Context, name string) error {
	return o.do(ctx, func(ctx context.Context) error { return o.next.Remove(ctx, name) })
}
