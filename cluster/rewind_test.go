package cluster

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
)

// snapshotDisk copies the disk of a node that has stopped, as a snapshot of its volume would.
func snapshotDisk(t *testing.T, from vfs.FS) vfs.FS {
	t.Helper()
	to := vfs.NewMem()
	if ok, err := vfs.Clone(from, to, "data", "data"); !ok || err != nil {
		t.Fatal(ok, err)
	}
	return to
}

// bodies lists what a room says on a node.
func (n *node) bodies(room engine.ID) (all []string) {
	n.t.Helper()
	var before engine.ID
	for {
		page, err := n.store.History(room, engine.Range{Before: before, Limit: 200}, engine.ID{})
		if err != nil {
			n.t.Fatal(err)
		}
		for _, m := range page.Items {
			all = append(all, m.Body)
		}
		if page.Prev == nil {
			slices.Sort(all)
			return all
		}
		before = *page.Prev
	}
}

// TestI2RestoredSnapshot (I1, I2, I3): the disk of a node goes back to an older snapshot, and
// the node starts while the other one is away. Whether it then writes more or less than it
// has lost, no number is used twice: both nodes end up alike, with every message.
func TestI2RestoredSnapshot(t *testing.T) {
	for name, written := range map[string]int{"less": 5, "more": 80} {
		t.Run(name, func(t *testing.T) {
			a := openNode(t, vfs.NewMem(), engine.DurableOne)
			b := openNode(t, vfs.NewMem(), engine.DurableOne, a)
			eventually(t, "linked", linked(a, b))
			ann := a.AddUser("ann")
			room := a.AddRoom("hall", ann)
			a.post(ann, room, "first")
			converge(t, a, b)
			a.Stop()
			old := snapshotDisk(t, a.fs)
			a = openNode(t, a.fs, engine.DurableOne, b)
			eventually(t, "linked again", linked(a, b))
			want := []string{"first"}
			for _, body := range many("lost", 40) {
				a.post(ann, room, body)
				want = append(want, body)
			}
			converge(t, a, b)
			a.Stop()
			b.Stop()

			a = openNodeWith(t, old, func(c *Config) { c.startTimeout = 100 * time.Millisecond })
			for i := range written {
				body := fmt.Sprint("anew-", i)
				a.post(ann, room, body)
				want = append(want, body)
			}
			b = openNode(t, b.fs, engine.DurableOne, a)
			eventually(t, "linked once more", linked(a, b))
			eventually(t, "more events are expected under the new origin", func() bool {
				return a.Writer() != a.store.Origin() && b.cluster.Expects(a.Writer())
			})
			a.post(ann, room, "last")
			want = append(want, "last")
			slices.Sort(want)
			converge(t, a, b)
			for _, n := range []*node{a, b} {
				if got := n.bodies(room); !slices.Equal(got, want) {
					t.Errorf("I1: the room has %d messages, want %d", len(got), len(want))
				}
				if r, err := n.store.Check(t.Context(), storage.CheckOptions{}); err != nil || !r.OK() {
					t.Errorf("I3: %+v, %v", r, err)
				}
			}
		})
	}
}

// TestAloneWithFullDisk: a node that finds no other one, and cannot note a new origin because its
// disk is full, starts for those who read. It takes writes, under a new origin, once it has space.
func TestAloneWithFullDisk(t *testing.T) {
	disk := smallDisk{vfs.NewMem(), new(atomic.Uint64)}
	disk.free.Store(1 << 39)
	a := openNode(t, disk, engine.DurableOne)
	b := openNode(t, vfs.NewMem(), engine.DurableOne, a)
	eventually(t, "linked", linked(a, b))
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	a.post(ann, room, "first")
	converge(t, a, b)
	a.Stop()
	b.Stop()
	disk.free.Store(4 << 20) // enough to open the store
	a = openNodeWith(t, disk, func(c *Config) { c.startTimeout = 100 * time.Millisecond })
	if got := a.bodies(room); !slices.Equal(got, []string{"first"}) {
		t.Errorf("the room says %q", got)
	}
	if _, _, err := a.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: "full"}); engine.AsError(err).Code != engine.CodeUnavailable {
		t.Errorf("a write on a full disk: %v", err)
	}
	disk.free.Store(1 << 39)
	eventually(t, "it takes writes", func() bool {
		_, _, err := a.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: "second", Nonce: "second"})
		return err == nil
	})
	if a.Writer() == a.store.Origin() {
		t.Error("it writes under its old origin")
	}
}
