package node

import (
	"runtime"
	"runtime/debug"
	"testing"
)

func TestGCPercent(t *testing.T) {
	const mib = 1 << 20
	for _, c := range []struct {
		live, roots int64
		want        int
	}{
		{0, 0, 1600}, // before the first collection
		{1 * mib, 0, 1600},
		{8 * mib, 0, 700},
		{8 * mib, 6 * mib, 400},
		{32 * mib, 0, 100},
		{500 * mib, mib, 100},
	} {
		if got := gcPercent(64*mib, c.live, c.roots); got != c.want {
			t.Errorf("GOGC is %d with %d bytes live and %d of roots, want %d", got, c.live, c.roots, c.want)
		}
	}
}

// A percentage chosen for a small heap must not stay when the heap has grown.
func TestHeapGoalFollowsTheHeap(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(defaultGCPercent))
	t.Setenv("GOGC", "")
	percent := func() int64 { return runtimeMetric("/gc/gogc:percent") }
	runtime.GC()
	goal := 4 * (runtimeMetric("/gc/heap/live:bytes") + runtimeMetric("/gc/scan/globals:bytes") + runtimeMinHeap)
	stop := raiseHeapGoal(goal)
	defer stop()
	if percent() <= defaultGCPercent {
		t.Fatalf("GOGC is %d with a small heap", percent())
	}
	large := make([]byte, goal)
	for percent() != defaultGCPercent {
		runtime.GC()
	}
	runtime.KeepAlive(large)
	for percent() == defaultGCPercent {
		runtime.GC()
	}
	stop()
	if runtime.GC(); percent() != defaultGCPercent {
		t.Errorf("GOGC is %d after stop", percent())
	}
}

func TestHeapGoalYieldsToGOGC(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(defaultGCPercent))
	for variable, percent := range map[string]int{"100": 100, "": 50} {
		t.Setenv("GOGC", variable)
		debug.SetGCPercent(percent)
		stop := raiseHeapGoal(1 << 40)
		if got := runtimeMetric("/gc/gogc:percent"); got != int64(percent) {
			t.Errorf("GOGC=%q: %d became %d", variable, percent, got)
		}
		stop()
	}
}
