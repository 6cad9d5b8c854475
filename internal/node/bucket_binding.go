package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/cluster/jetstream"
	"github.com/klatch-chat/klatch/storage/files"
	"github.com/klatch-chat/klatch/storage/files/bucket"
)

// bound returns nil if the bucket's prefix belongs to this node's stream.
func (n *node) bound(ctx context.Context) error {
	err := errors.New("this node has not connected to NATS yet")
	if m := n.joined.Load(); m != nil {
		err = m.stream.Bound(ctx)
	}
	if err != nil && !errors.Is(err, files.ErrUnreachable) {
		err = fmt.Errorf("%w: %w", files.ErrUnreachable, err)
	}
	return err
}

// boundFolder is a stream's folder that only nodes of that very stream can change. An upload writes its
// claim there first, so others store no files either.
type boundFolder struct {
	files.Objects
	n *node
}

func (f boundFolder) Put(ctx context.Context, name string, content []byte) error {
	if err := f.n.bound(ctx); err != nil {
		return err
	}
	return f.Objects.Put(ctx, name, content)
}

func (f boundFolder) Remove(ctx context.Context, name string) error {
	if err := f.n.bound(ctx); err != nil {
		return err
	}
	return f.Objects.Remove(ctx, name)
}

// spared keeps the files of messages that a takeover has left behind, in case their installation returns.
func (n *node) spared(placed time.Time) bool {
	m := n.joined.Load()
	return m == nil || m.stream.Missed(placed, time.Now().Add(-absence))
}

// streamUse is what the bucket says about a stream.
type streamUse struct {
	jetstream.Usage
	announced time.Time // by the last sweep
}

func inspectStream(ctx context.Context, b *bucket.Bucket, stream string) (streamUse, error) {
	announced, err := b.Announcements().List(ctx, "")
	if err != nil {
		return streamUse{}, err
	}
	usage, err := jetstream.Inspect(ctx, streamFolder(b, stream))
	return streamUse{usage, announced[streamUser(stream)]}, err
}

// unbound reports whether nodes that renew no binding may be running. They sweep every hour.
func (u streamUse) unbound() bool {
	return u.announced.Sub(u.Renewed) > announceMargin && time.Since(u.announced) < time.Hour+announceMargin
}
