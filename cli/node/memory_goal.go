package node

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
)

const (
	minHeapGoal      = 64 << 20
	defaultGCPercent = 100
	// The runtime's own least goal is this times GOGC/100, so a smaller heap needs no higher percentage.
	runtimeMinHeap = 4 << 20
)

// gcPercent returns the GOGC with which a collection starts when the heap reaches goal, or has
// doubled if that is later. live is what the last collection has marked, roots are stacks and
// globals: https://go.dev/doc/gc-guide#GOGC.
func gcPercent(goal, live, roots int64) int {
	return int(max(defaultGCPercent, min(100*(goal-live)/max(live+roots, 1), 100*goal/runtimeMinHeap)))
}

// raiseHeapGoal lets the heap grow to goal bytes between collections. By default the runtime
// collects whenever the heap has doubled, which under load is many times a second if little of it
// is live. The soft memory limit still applies. It does nothing if the operator, or a program
// that embeds the node, has set GOGC. stop restores the default.
func raiseHeapGoal(goal int64) (stop func()) {
	if os.Getenv("GOGC") != "" || runtimeMetric("/gc/gogc:percent") != defaultGCPercent {
		return func() {}
	}
	g := &heapGoal{bytes: goal, percent: defaultGCPercent}
	g.adjust()
	return g.stop
}

type heapGoal struct {
	bytes int64

	mu      sync.Mutex
	percent int
	stopped bool
}

// adjust sets GOGC for the present live heap, and runs again after the next collection.
func (g *heapGoal) adjust() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.stopped {
		return
	}
	roots := runtimeMetric("/gc/scan/stack:bytes") + runtimeMetric("/gc/scan/globals:bytes")
	if percent := gcPercent(g.bytes, runtimeMetric("/gc/heap/live:bytes"), roots); percent != g.percent {
		g.percent = percent
		debug.SetGCPercent(percent) // stops the world
	}
	// An object with a pointer has an allocation of its own, so the next collection frees it.
	runtime.AddCleanup(new(*byte), (*heapGoal).adjust, g)
}

func (g *heapGoal) stop() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.stopped = true
	debug.SetGCPercent(defaultGCPercent)
}

func runtimeMetric(name string) int64 {
	sample := []metrics.Sample{{Name: name}}
	metrics.Read(sample)
	return int64(sample[0].Value.Uint64())
}
