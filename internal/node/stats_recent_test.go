package node

import (
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/histogram"
)

// A slow start must not stay in the recent latency, nor a gap between two visits to the overview.
func TestRecentLatency(t *testing.T) {
	var stats nodeStats
	h, start := histogram.New(.001, .01, 1), time.Now()
	for _, c := range []struct {
		second         int
		value, atLeast float64
		atMost         float64 // zero: no figure
	}{{0, .5, 0, 0}, {2, .5, .01, 1}, {12, .0005, 0, .001}, {14, .0005, 0, .001}, {200, .5, 0, 0}} {
		h.Observe(c.value)
		got, _ := stats.recent(latencySample{start.Add(time.Duration(c.second) * time.Second), h.Read(), histogram.Distribution{}})
		if (got == nil) != (c.atMost == 0) || got != nil && (got.P99 < c.atLeast || got.P99 > c.atMost) {
			t.Errorf("after %d s: %+v", c.second, got)
		}
	}
}
