package jetstream

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	natsjs "github.com/nats-io/nats.go/jetstream"
)

// lasting creates consumers that do not expire during a test.
type lasting struct{ natsjs.JetStream }

type lastingStream struct{ natsjs.Stream }

func lastingConsumers(c *Config) {
	c.wrap = func(real natsjs.JetStream) natsjs.JetStream { return lasting{real} }
}

func (l lasting) Stream(ctx context.Context, name string) (natsjs.Stream, error) {
	s, err := l.JetStream.Stream(ctx, name)
	return lastingStream{s}, err
}

func (s lastingStream) CreateConsumer(ctx context.Context, config natsjs.ConsumerConfig) (natsjs.Consumer, error) {
	config.InactiveThreshold = time.Hour
	return s.Stream.CreateConsumer(ctx, config)
}

func consumerNames(t *testing.T, s natsjs.Stream) (names []string) {
	ctx, cancel := context.WithTimeout(t.Context(), requestTimeout)
	defer cancel()
	for name := range s.ConsumerNames(ctx).Name() {
		names = append(names, name)
	}
	return names
}

// replacesConsumer waits until a change has left the stream with one consumer, which is new.
func replacesConsumer(t *testing.T, s natsjs.Stream, change func()) {
	t.Helper()
	before := strings.Join(consumerNames(t, s), " ")
	change()
	eventually(t, "only a new consumer is left", func() bool {
		names := consumerNames(t, s)
		return len(names) == 1 && !strings.Contains(before, names[0])
	})
}

// TestConsumersAreRemoved: a node leaves no consumer behind, whether or not it may delete them.
func TestConsumersAreRemoved(t *testing.T) {
	t.Parallel()
	for name, user := range map[string]func(*Config){"deleted": func(*Config) {}, "expired": restricted} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1, releasedPermissions)
			n := s.add(user, lastingConsumers)
			stream := s.stream()
			replacesConsumer(t, stream, n.peers.wakeFollower.send)
			n.Stop()
			eventually(t, "no consumer is left", func() bool { return len(consumerNames(t, stream)) == 0 })
		})
	}
}

// TestConsumerOfStoppedServer: a consumer that cannot expire, because its server is down, is deleted.
func TestConsumerOfStoppedServer(t *testing.T) {
	s := newSite(t, 3)
	n := s.add()
	stream := s.stream()
	replacesConsumer(t, stream, n.peers.wakeFollower.send)
	server := (<-stream.ListConsumers(t.Context()).Info()).Cluster.Leader
	replacesConsumer(t, stream, func() {
		s.shutdown(int(server[len("nats")] - '0'))
		n.peers.wakeFollower.send()
	})
}

// TestMaxConsumers: a new or running node without a consumer is not ready and says why, until it gets one.
func TestMaxConsumers(t *testing.T) {
	s := newSite(t, 1)
	stream, err := s.admin().CreateStream(t.Context(), natsjs.StreamConfig{Name: "chat", Subjects: []string{"klatch.chat.log.>"}, MaxConsumers: 1})
	must(t, err)
	first := s.add(lastingConsumers)
	c := first.newChat()
	n := s.stuck(vfs.NewCrashableMem(), "raise max_consumers")
	first.Stop()
	eventually(t, "the second node is ready", n.Ready)

	eventually(t, "another client has taken its place", func() bool {
		for _, name := range consumerNames(t, stream) {
			_ = stream.DeleteConsumer(t.Context(), name)
		}
		_, err := stream.CreateConsumer(t.Context(), natsjs.ConsumerConfig{Durable: "other"})
		return err == nil
	})
	n.peers.wakeFollower.send()
	eventually(t, "the running node is not ready", func() bool { return !n.Ready() })
	if err := errors.Join(n.peers.Readiness(), n.peers.Accepting()); strings.Count(err.Error(), "max_consumers") != 2 {
		t.Errorf("readiness and writes: %v", err)
	}
	must(t, stream.DeleteConsumer(t.Context(), "other"))
	eventually(t, "it is ready again", n.Ready)
	n.post(c, 1)
}
