package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// handledPosts records the bodies that a consumer has handled on one node.
type handledPosts struct {
	stop    func()
	failing atomic.Bool

	mu     sync.Mutex
	bodies []string
}

func (n *node) consume(name string) *handledPosts {
	n.t.Helper()
	h := &handledPosts{}
	var err error
	h.stop, err = n.Consume(engine.Consumer{Name: name, Kinds: []engine.Kind{engine.KindPosted}, Handle: func(_ context.Context, e *engine.Event) error {
		if h.failing.Load() {
			return errors.New("the receiver is down")
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		h.bodies = append(h.bodies, e.Payload.(*engine.Posted).Body)
		return nil
	}})
	if err != nil {
		n.t.Fatal(err)
	}
	return h
}

func (h *handledPosts) all() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.bodies)
}

// expect waits for the last of some bodies, and checks that there are no others.
func (h *handledPosts) expect(t *testing.T, want ...string) {
	t.Helper()
	eventually(t, "handled "+want[len(want)-1], func() bool { return slices.Contains(h.all(), want[len(want)-1]) })
	if got := h.all(); !slices.Equal(got, want) {
		t.Fatalf("handled %q, want %q", got, want)
	}
}

// nameRanked returns a consumer name for which the nodes rank in the given order, highest first.
func nameRanked(nodes ...engine.Origin) string {
	for i := 0; ; i++ {
		name, sorted := fmt.Sprint("test-", i), true
		for j := 1; j < len(nodes); j++ {
			sorted = sorted && peering.Rank(peering.ConsumerID(name), nodes[j-1]) > peering.Rank(peering.ConsumerID(name), nodes[j])
		}
		if sorted {
			return name
		}
	}
}

func (n *node) awaitOwning() {
	n.t.Helper()
	eventually(n.t, "the node runs the consumer", func() bool { return n.Engine.Stats().Consumers[0].Owner })
}

// The node with the highest rank has no consumer.
func TestConsumerRunsOnOneNode(t *testing.T) {
	t.Parallel()
	a := openNode(t, vfs.NewMem(), engine.DurableOne)
	b := openNode(t, vfs.NewMem(), engine.DurableOne, a)
	c := openNode(t, vfs.NewMem(), engine.DurableOne, a)
	eventually(t, "linked", linked(a, b, c))
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	a.post(ann, room, "before")
	converge(t, a, b, c)
	name := nameRanked(a.store.Origin(), b.store.Origin(), c.store.Origin())
	onB := b.consume(name)
	b.awaitOwning()
	converge(t, a, b, c)
	onC := c.consume(name)
	a.post(ann, room, "one")
	onB.expect(t, "one")
	c.post(ann, room, "two")
	onB.expect(t, "one", "two")

	onB.failing.Store(true)
	a.post(ann, room, "three")
	onB.stop()
	onC.expect(t, "three")
}

// A node that replaces another receives the position with its snapshot.
func TestConsumerPositionInSnapshot(t *testing.T) {
	t.Parallel()
	a := openNode(t, vfs.NewMem(), engine.DurableOne)
	eventually(t, "ready", a.Ready)
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	onA, bodies := a.consume("test"), many("m", 200)
	for _, body := range bodies {
		a.post(ann, room, body)
	}
	onA.expect(t, bodies...)
	onA.stop()
	a.post(ann, room, "backlog")
	b := openNodeSeeded(t, vfs.NewMem(), a)
	b.consume("test").expect(t, "backlog")
	if s := b.cluster.Stats(); s.Seeded != 1 {
		t.Errorf("%d snapshots", s.Seeded)
	}
}

// The backlog in a backup stays due if the restored node joins a cluster that still runs the consumer.
func TestRestoredNodeKeepsBacklogOfCluster(t *testing.T) {
	t.Parallel()
	a := openNode(t, vfs.NewMem(), engine.DurableOne)
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	a.consume("test").failing.Store(true)
	a.awaitOwning()
	a.post(ann, room, "backlog")
	disk, _ := restored(t, a.backUp())
	b := openNode(t, disk, engine.DurableOne, a)
	onB := b.consume("test")
	eventually(t, "the restored node offers", func() bool {
		b.cluster.mu.Lock()
		defer b.cluster.mu.Unlock()
		return len(b.cluster.offers) > 0
	})
	a.Stop()
	onB.expect(t, "backlog")
}

// Both sides of a partition run the consumer, and afterwards one node does.
func TestConsumerInPartition(t *testing.T) {
	t.Parallel()
	var cut atomic.Bool
	a := openNodeWith(t, vfs.NewMem(), func(c *Config) { c.admit = func(engine.Origin) bool { return !cut.Load() } })
	b := openNode(t, vfs.NewMem(), engine.DurableOne, a)
	eventually(t, "linked", linked(a, b))
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	name := nameRanked(a.store.Origin(), b.store.Origin())
	onA := a.consume(name)
	a.awaitOwning()
	converge(t, a, b)
	onB := b.consume(name)
	cut.Store(true)
	for _, l := range a.cluster.allLinks() {
		l.fail(errGone)
	}
	a.post(ann, room, "on a")
	b.post(ann, room, "on b")
	onA.expect(t, "on a")
	onB.expect(t, "on b")
	cut.Store(false)
	eventually(t, "one owner", func() bool { return !b.Engine.Stats().Consumers[0].Owner })
	b.post(ann, room, "healed")
	eventually(t, "handled after the partition", func() bool { return slices.Contains(onA.all(), "healed") })
}
