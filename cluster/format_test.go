package cluster

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// memberOf returns what one node says about another.
func (n *node) memberOf(other *node) Member {
	all := n.cluster.Members()
	if i := slices.IndexFunc(all, func(m Member) bool { return m.Node == other.cluster.Node() }); i >= 0 {
		return all[i]
	}
	return Member{}
}

// TestFormatKeepsOlderVersionsOut: a node that reports no formats, like the releases, loses its link
// when the format changes, receives nothing afterwards, and returns after an upgrade.
func TestFormatKeepsOlderVersionsOut(t *testing.T) {
	testenv.Long(t, "starts a cluster")
	t.Parallel()
	var format atomic.Int64
	format.Store(1)
	current := func(c *Config) { c.NewestFormat, c.Format = 2, func() int { return int(format.Load()) } }
	a := openNodeWith(t, vfs.NewMem(), current)
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	old := openNode(t, vfs.NewMem(), engine.DurableOne, a)
	eventually(t, "linked", linked(a, old))
	converge(t, a, old)
	if m, self := a.memberOf(old), a.memberOf(a); m.Format != 1 || !m.Reachable() || self.Format != 2 || old.memberOf(a).Format != 2 {
		t.Fatalf("the members are %+v and %+v", self, m)
	}

	format.Store(2)
	before := old.store.Position().Seq(a.Writer())
	a.post(ann, room, "in format 2")
	eventually(t, "the member list names the cause and the remedy", func() bool {
		m := a.memberOf(old)
		return !m.Reachable() && m.Format == 1 && strings.Contains(m.Problem, "supports only 1: upgrade klatch there")
	})
	if got := old.store.Position().Seq(a.Writer()); got != before {
		t.Errorf("the old node has received %d events", got-before)
	}

	old.Stop()
	upgraded := openNodeWith(t, old.fs, func(c *Config) { current(c); c.Join = []string{a.cluster.Addr()} })
	converge(t, a, upgraded)
	eventually(t, "it is a member again", func() bool {
		m := a.memberOf(upgraded)
		return m.Reachable() && m.Format == 2 && m.Problem == ""
	})
}
