package node

import (
	"math"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine/api"
)

// TestQuantilesOfSlowSyncs compares the median of one value with its exact mean, so a busy machine changes nothing.
func TestQuantilesOfSlowSyncs(t *testing.T) {
	x := examine(t, t.TempDir(), nil).signUp()
	meter := x.diagnosis.meter
	before, _ := meter.read(x.now, 0)
	x.disk.onSync.Store(new(func() error { <-time.After(315 * time.Millisecond); return nil }))
	x.post()
	x.disk.onSync.Store(nil)
	x.must("GET", "/rooms/tea/messages", nil)
	var d loadSample
	await(t, "the read to be counted", func() bool {
		after, _ := meter.read(x.now, 0)
		d = after.minus(before)
		return d.reads.Count > 0
	})
	for name, l := range map[string]api.LatencyStats{"posts": latencyStats(d.posts), "reads": latencyStats(d.reads), "syncs": latencyStats(d.syncs)} {
		alone := l.Count == 1 // background work may sync too
		if l.Count == 0 || alone && math.Abs(l.P50/l.Mean-1) > .05 || l.P99 > 1.05*l.Mean*float64(l.Count) {
			t.Errorf("%s: %+v", name, l)
		}
	}
	commits := x.control.engine.Stats().Commits
	if p99 := meter.stats.read().CommitTime.P99; p99 < .3 || p99 > 1.05*commits.Sum {
		t.Errorf("commits took %g s in all, and their p99 is %g", commits.Sum, p99)
	}
	if len(commits.Bounds) != 16 {
		t.Errorf("the metric of commits has the bounds %v", commits.Bounds)
	}
}
