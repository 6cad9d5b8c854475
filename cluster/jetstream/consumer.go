package jetstream

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// The follower creates a consumer each time that it attaches, and each counts against max_consumers. A
// consumer expires only while its own server runs, so the node deletes those that it no longer reads. If it
// lacks the permission for that, it shortens their life instead, which takes the one to create them.

const (
	// consumerLife is how long the server keeps a consumer that nobody reads.
	consumerLife = 10 * time.Second
	// removalTime is how long a removal may take to free its place. A server checks twice whether a consumer
	// has expired, up to a second apart (nats-server 2.15: consumer.go, updateInactiveThreshold).
	removalTime = 3 * time.Second
	// removalAttempts, a tick apart, outlast a reconnect and an election.
	removalAttempts = 15
)

type consumerState struct {
	removals  sync.WaitGroup
	removedAt time.Time   // when the last one began; owned by the follower
	denied    atomic.Bool // the user may not delete consumers
}

type consumer struct {
	natsjs.Consumer
	config natsjs.ConsumerConfig
	server string // empty without a cluster
}

// openConsumer creates a consumer after the last message that was read. It needs no acknowledgements and no
// replicas: a node knows its own place.
func (n *Node) openConsumer(ctx context.Context) (c consumer, err error) {
	s := n.state()
	c.config = natsjs.ConsumerConfig{
		Name: rand.Text()[:12], Description: "klatch " + n.id.String(),
		DeliverPolicy: natsjs.DeliverByStartSequencePolicy, OptStartSeq: s.read.Seq + 1,
		AckPolicy: natsjs.AckNonePolicy, Replicas: 1, MemoryStorage: true, InactiveThreshold: consumerLife,
	}
	for {
		c.Consumer, err = s.stream.CreateConsumer(ctx, c.config)
		if !errors.Is(err, natsjs.ErrMaximumConsumersLimit) || time.Since(n.consumers.removedAt) > removalTime {
			break
		}
		retry.Sleep(ctx, retryDelay)
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		n.removeConsumer(ctx, c.config) // it may have been assigned to a server that is gone
	case err == nil && c.CachedInfo().Cluster != nil:
		c.server = c.CachedInfo().Cluster.Leader
	}
	return c, err
}

// removeConsumer removes a consumer in the background. After ctx has ended it makes one attempt.
func (n *Node) removeConsumer(ctx context.Context, config natsjs.ConsumerConfig) {
	n.consumers.removedAt = time.Now()
	n.consumers.removals.Go(func() {
		for range removalAttempts {
			// An error with a code is final: the consumer or its stream no longer exists.
			err := n.removeOnce(context.WithoutCancel(ctx), config)
			if code := errorCode(err); err == nil || code != 0 && code != codeUnavailable || ctx.Err() != nil {
				return
			}
			retry.Sleep(ctx, tick)
		}
	})
}

// removeOnce waits only briefly, because it delays Close. The request takes effect all the same.
func (n *Node) removeOnce(ctx context.Context, config natsjs.ConsumerConfig) (err error) {
	if !n.consumers.denied.Load() {
		ctx, cancel := context.WithTimeout(ctx, retryDelay)
		defer cancel()
		err = n.js.DeleteConsumer(ctx, n.cfg.Stream, config.Name)
		if !n.consumers.denied.Load() {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, retryDelay)
	defer cancel()
	config.InactiveThreshold = time.Millisecond
	_, err = n.js.UpdateConsumer(ctx, n.cfg.Stream, config)
	return err
}

// noteDenial reports whether an error of the connection says that the user may not delete consumers.
func (n *Node) noteDenial(err error) bool {
	denial := errors.Is(err, nats.ErrPermissionViolation) && strings.Contains(err.Error(), ".CONSUMER.DELETE.")
	if denial && !n.consumers.denied.Swap(true) {
		n.log.Info("the NATS user may not delete consumers: letting them expire instead")
	}
	return denial
}

// lacksConsumer reports whether max_consumers keeps the follower from reading. Unlike in an outage, other
// nodes can write meanwhile.
func (s *logState) lacksConsumer() bool {
	return errors.Is(s.detached, natsjs.ErrMaximumConsumersLimit)
}
