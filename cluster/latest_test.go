package cluster

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// TestLatest: the position covers what another node has just written, without an acknowledgement
// of any peer. A minority says that it is one.
func TestLatest(t *testing.T) {
	a := openNode(t, vfs.NewMem(), engine.DurableLocal)
	b, c := openNode(t, vfs.NewMem(), engine.DurableLocal, a), openNode(t, vfs.NewMem(), engine.DurableLocal, a)
	ann := a.AddUser("ann")
	room := a.AddRoom("lobby", ann)
	converge(t, a, b, c)
	eventually(t, "all links", func() bool { return len(b.cluster.allLinks()) == 2 })
	for i := range 50 {
		written := a.post(ann, room, fmt.Sprint(i))
		if p, enough := b.cluster.Latest(t.Context()); !enough || !p.Covers(written.Position) {
			t.Fatalf("after %v: %v, enough %v", written.Position, p, enough)
		}
	}
	a.Stop()
	if _, enough := b.cluster.Latest(t.Context()); !enough {
		t.Error("two of three are not enough")
	}
	c.Stop()
	if _, enough := b.cluster.Latest(t.Context()); enough {
		t.Error("one of three is enough")
	}
}
