package jetstream

import (
	"context"
	"errors"
	"strings"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/engine"
)

// Check tries a configuration without a store, and changes nothing in NATS or in the bucket. It needs URLs,
// Stream, MaxMessage and Streams. empty says that the node has no data yet. fatal reports that Start would
// return the error; otherwise a node would start, and wait for its end.
func Check(ctx context.Context, cfg Config, empty bool) (fatal bool, err error) {
	n := &Node{cfg: cfg, prefix: "klatch." + cfg.Stream + ".", empty: empty}
	err = n.checkSettings(ctx)
	return errors.As(err, new(settingError)), err
}

func (n *Node) checkSettings(ctx context.Context) (err error) {
	options := []nats.Option{nats.Name("klatch check"), nats.Timeout(requestTimeout), nats.CustomInboxPrefix(n.prefix + subjectInbox)}
	if n.conn, err = nats.Connect(strings.Join(n.cfg.URLs, ","), append(options, n.cfg.Options...)...); err != nil {
		return explainConnect(err)
	}
	defer n.conn.Close()
	js, err := natsjs.New(n.conn)
	if err != nil {
		return err
	}
	stream, err := js.Stream(ctx, n.cfg.Stream)
	if errors.Is(err, natsjs.ErrStreamNotFound) {
		return errors.Join(n.checkStream(natsjs.StreamConfig{Subjects: []string{n.prefix + subjectLog + ">"}}), n.checkName(ctx))
	} else if err != nil {
		return explainRequest(err)
	}
	info := stream.CachedInfo()
	if err := n.checkStream(info.Config); err != nil {
		return err
	}
	if info.State.LastSeq == 0 {
		return n.checkName(ctx)
	}
	if _, err = n.cfg.Streams.Get(ctx, n.cfg.Stream); errors.Is(err, engine.ErrNotFound) {
		return settingErrorf("the stream %s is in use, but the bucket has none of its snapshots: give all nodes the same --files-bucket", n.cfg.Stream)
	}
	return err
}
