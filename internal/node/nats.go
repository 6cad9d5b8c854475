package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/cluster/jetstream"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
	"github.com/klatch-chat/klatch/storage/files/bucket"
)

// streamFolder returns the place in the bucket of all that belongs to a stream.
func streamFolder(b *bucket.Bucket, stream string) *bucket.Folder {
	return b.Folder("streams/" + stream)
}

// openStream returns the peers of a stateless node.
func openStream(c config.Config, common cluster.Config, store *storage.Store, b *bucket.Bucket, uploads *files.Store) (*jetstream.Node, error) {
	options, err := natsOptions(c.NATS)
	if err != nil {
		return nil, err
	}
	return jetstream.New(jetstream.Config{
		Config: common, URLs: c.NATS.URLs, Options: options, Stream: c.NATS.Stream, MaxMessage: c.MaxMessage,
		Objects: streamFolder(b, c.NATS.Stream), Streams: streamNames(b),
		Verifier: func() jetstream.Verifier { return storage.NewInspection() },
		Erased:   store.HasErased,
		Running:  streamRuns(b),
		Unbound: func(ctx context.Context) (bool, error) {
			use, err := inspectStream(ctx, b, c.NATS.Stream)
			return use.unbound(), err
		},
		// A refused node keeps its files, and the messages of an admitted one reach no other before them.
		Admitted: func(ctx context.Context) error {
			if err := noteBucket(filepath.Join(c.Data, files.Dir), c.FilesBucket, common.Logger); err != nil {
				return err
			}
			if err := uploads.Move(ctx); err != nil {
				return err
			}
			_ = withdrawMoved(ctx, b, filepath.Join(c.Data, files.Dir), store.Origin().String()) // or it expires
			return nil
		},
	})
}

// streamRuns is for jetstream.Config.Running.
func streamRuns(b *bucket.Bucket) func(context.Context, string) (bool, error) {
	return func(ctx context.Context, stream string) (bool, error) {
		use, err := inspectStream(ctx, b, stream)
		return use.Running, err
	}
}

// natsOptions reads the files once, to report mistakes. The library reads them again for each connection,
// so renewed ones need no restart.
func natsOptions(c config.NATS) (options []nats.Option, err error) {
	for _, o := range []struct {
		flag, file string
		option     nats.Option
	}{
		{"--nats-creds", c.Creds, nats.UserCredentials(c.Creds)},
		{"--nats-ca", c.CA, nats.RootCAs(c.CA)},
		{"--nats-cert and --nats-key", c.Cert, nats.ClientCert(c.Cert, c.Key)},
	} {
		if o.file == "" {
			continue
		}
		if err := o.option(new(nats.Options)); err != nil {
			return nil, fmt.Errorf("%s: %w", o.flag, err)
		}
		options = append(options, o.option)
	}
	return options, nil
}

// streamSettled returns an error if this node may lack messages that name files of the bucket.
func (n *node) streamSettled(ctx context.Context) error {
	if err := n.bound(ctx); err != nil {
		return err
	}
	if err := n.users.settled(ctx, time.Now(), nil); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	if n.caughtUp() {
		if _, current := n.joined.Load().stream.Latest(ctx); current {
			return nil
		}
	}
	return errors.New("this node may not have all messages of the stream")
}

// flushStream returns when the stream has this node's events.
func (n *node) flushStream(ctx context.Context) error {
	m := n.joined.Load()
	if m == nil {
		return errors.New("this node has not connected to NATS yet")
	}
	ctx, cancel := context.WithTimeout(ctx, bucketTimeout)
	defer cancel()
	return m.Flush(ctx)
}

var streamMetrics = []metric[jetstream.StreamStats]{
	gauge("nats_writable", "1 while this node accepts writes: JetStream has a quorum, and nothing is missing.",
		func(s jetstream.StreamStats) float64 { return boolean(s.Writable) }),
	gauge("nats_missing", "1 while this node cannot continue in the stream, because it lacks events.",
		func(s jetstream.StreamStats) float64 { return boolean(s.Missing) }),
	gauge("nats_unshipped_events", "Events of this node that the stream has not confirmed.",
		func(s jetstream.StreamStats) float64 { return float64(s.Unshipped) }),
	gauge("nats_unread_messages", "Messages of the stream that this node has not applied.",
		func(s jetstream.StreamStats) float64 { return float64(s.Unread) }),
	gauge("nats_stream_bytes", "Size of the stream.",
		func(s jetstream.StreamStats) float64 { return float64(s.Bytes) }),
	counter("nats_snapshot_failures", "Failed attempts to write a snapshot or to trim the stream.",
		func(s jetstream.StreamStats) float64 { return float64(s.Failures) }),
	counter("nats_damage", "Times that this node found that the stream had lost messages.",
		func(s jetstream.StreamStats) float64 { return float64(s.Damage) }),
	counter("nats_fetched_events", "Events that this node took from other nodes, because the stream no longer had them.",
		func(s jetstream.StreamStats) float64 { return float64(s.Fetched) }),
}
