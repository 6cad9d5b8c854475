package cluster

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// A node that lacks files serves requests but is not ready, and its peers see how many it lacks.
func TestMissingFilesDelayReadiness(t *testing.T) {
	t.Parallel()
	var missing atomic.Int64
	missing.Store(3)
	a := openNode(t, vfs.NewMem(), engine.DurableOne)
	b := openNodeWith(t, vfs.NewMem(), func(c *Config) {
		c.Join = []string{a.cluster.Addr()}
		c.Files = func() (int64, bool) { n := missing.Load(); return n, n == 0 }
	})
	eventually(t, "caught up", b.cluster.CaughtUp)
	if err := b.Readiness(); err == nil || !strings.Contains(err.Error(), "copying 3 files") {
		t.Errorf("readiness: %v", err)
	}
	if err := b.Serving(); err != nil {
		t.Errorf("refuses clients: %v", err)
	}
	for _, n := range []int64{3, -1, 0} {
		missing.Store(n)
		shown := func(m Member) bool {
			return m.Ready == (n == 0) && (m.FilesMissing == nil) == (n < 0) && (n < 0 || *m.FilesMissing == n)
		}
		eventually(t, "both nodes show the number", func() bool {
			seen := a.cluster.Members()
			return len(seen) == 2 && shown(seen[1]) && shown(b.cluster.Members()[0])
		})
	}
}
